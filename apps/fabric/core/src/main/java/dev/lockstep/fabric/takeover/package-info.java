/**
 * Copies whole chains with the signatures that they have: from another ordering service, to take a
 * channel over, and between the nodes and frontends of this one.
 */
package dev.lockstep.fabric.takeover;
