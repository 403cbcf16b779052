/** What load generators share: a bound on the calls in flight, and latency figures. */
package dev.lockstep.load;
