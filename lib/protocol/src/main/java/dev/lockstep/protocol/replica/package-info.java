/**
 * One replica: events in, calls of the ports out. {@link dev.lockstep.protocol.replica.Replica}
 * takes the events, {@code Inbox} has a line for each message. {@code Assembly} puts the parts over
 * {@code AllFacts}, {@code Occasions} says who hears of what in which order, {@code Schedule} who
 * does what when time passes, {@code Startup} takes up what storage found. {@code CoreStatus} and
 * {@code Inspection} are for those who watch. What a replica knows is in {@code facts}, what it
 * does in one package for each phase of the protocol.
 */
package dev.lockstep.protocol.replica;
