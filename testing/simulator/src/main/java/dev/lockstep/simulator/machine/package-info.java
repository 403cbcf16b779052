/**
 * The mechanics of a simulated cluster, without a plan of what happens; {@code run} lets faults and
 * work come from a seed, {@code script} from a test.
 *
 * <pre>
 *   World            time, chance, configuration, observers: what everything here has around it
 *   Cluster          all replicas and clients, and the network between them
 *   SimNetwork       links, and what is wrong with them
 *   ReplicaNode      one replica: a machine, and one process on it after the other
 *   Machine          power, clock and disk (SimDisk)
 *   ReplicaProcess   feeds the real core, on a thread that takes its time (SimLoop)
 *   ReplicaPorts     what the core wants done: by SimStorage, SimExecution, SimSignatures
 *   ByzantineHost    a replica whose core speaks through adversaries
 * </pre>
 *
 * <p>Each knows those above it, never the other way round, but for the parts of a process. All that
 * takes time is an event in one queue; events of the same time happen in the order in which they
 * were put there.
 */
package dev.lockstep.simulator.machine;
