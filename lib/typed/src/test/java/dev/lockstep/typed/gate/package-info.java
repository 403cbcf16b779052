/** Tries the gate on services as people write them. */
package dev.lockstep.typed.gate;
