/** Measures a group that is spread over given sites, on virtual time: {@code lockstep lab}. */
package dev.lockstep.simulator.lab;
