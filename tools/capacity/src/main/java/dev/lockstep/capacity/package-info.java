/** The limits that the callers of a gateway or front share. */
package dev.lockstep.capacity;
