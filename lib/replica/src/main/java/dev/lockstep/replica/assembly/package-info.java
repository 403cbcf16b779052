/** Puts the parts of a replica together, and starts and stops them. Not API. */
package dev.lockstep.replica.assembly;
