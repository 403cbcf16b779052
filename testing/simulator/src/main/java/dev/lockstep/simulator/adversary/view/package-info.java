/** Byzantine behaviours that attack changes of the group. */
package dev.lockstep.simulator.adversary.view;
