/** Runs the service: batches, reads, timers, versions, and the checks of its effects. Not API. */
package dev.lockstep.replica.execution;
