/**
 * What a start must catch up with before the replica is one like all others: {@code Recovery} of
 * one that lost its votes (a new incarnation that a quorum knows of, and silence until it has seen
 * what it may have voted on; RULES 26, 27), {@code ReadGate} of one that kept them (RULES 29).
 */
package dev.lockstep.protocol.replica.recovery;
