/** Leases, with which the leader of a crash-tolerant group answers reads alone (RULES 47). */
package dev.lockstep.protocol.replica.lease;
