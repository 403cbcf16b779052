/**
 * Lockstep beside others, and beside the bare message pattern, on the same machine and in turns.
 * {@link dev.lockstep.benchmarks.compare.Plan} says what is run, {@link
 * dev.lockstep.benchmarks.compare.Comparison} runs it.
 */
package dev.lockstep.benchmarks.compare;
