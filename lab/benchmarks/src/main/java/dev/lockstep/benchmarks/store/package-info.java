/** The load of {@code lab/benchmarks/store.sh}, which measures a group with a large state. */
package dev.lockstep.benchmarks.store;
