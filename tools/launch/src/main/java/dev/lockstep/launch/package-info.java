/**
 * Local processes and changes of a running group, for commands and for programs that manage groups.
 * Nothing here prints or parses a command line: progress goes to a listener.
 *
 * <p>{@link dev.lockstep.launch.LocalProcesses} starts, awaits and stops any list of {@link
 * dev.lockstep.launch.ProcessSpec}s, and {@link dev.lockstep.launch.ReplicaProcesses} makes that
 * list for the replicas of a cluster folder. {@link dev.lockstep.launch.GroupSession} changes a
 * view, and {@link dev.lockstep.launch.Joiner} adds a replica.
 */
package dev.lockstep.launch;
