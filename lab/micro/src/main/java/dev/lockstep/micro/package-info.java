/**
 * Micro-benchmarks of what happens for each request or each vote. HACKING.md says how to run them;
 * what they show is only worth something beside a run of the whole ({@code lockstep bench}).
 */
package dev.lockstep.micro;
