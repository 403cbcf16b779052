/** The threads, settings and counters that all parts of a replica use. Not API. */
package dev.lockstep.replica.runtime;
