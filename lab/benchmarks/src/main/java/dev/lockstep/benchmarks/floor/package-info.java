/**
 * The bare message pattern of Byzantine agreement over plain TCP: what is left of a replicated
 * service when everything that makes it safe is taken away. What a machine gives it on a day is the
 * measure for everything else that runs there on that day.
 */
package dev.lockstep.benchmarks.floor;
