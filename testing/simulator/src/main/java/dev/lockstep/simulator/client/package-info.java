/**
 * Clients of a simulated cluster: correct ones around the real client core, which give themselves
 * work or get it from a script; Byzantine ones, whose behaviours are in {@code adversary.client};
 * and the one who changes the group.
 */
package dev.lockstep.simulator.client;
