/**
 * Scripted faults on clusters of real processes under load: what {@code lockstep demo}, {@code
 * timeline} and {@code torture} run.
 */
package dev.lockstep.benchmarks.scenario;
