/** A service as a plain Java interface: see {@link dev.lockstep.typed.TypedService}. */
package dev.lockstep.typed;
