/**
 * Reads a service's bytecode, and finds what can differ between replicas or restarts.
 *
 * <p>{@link dev.lockstep.gate.ServiceGate} interprets the code abstractly. A value is a set of
 * objects, each named by the place that made it, and a set of the hazards on which it depends. The
 * JDK and Lockstep are described by tables; all other code on the class path is read.
 */
package dev.lockstep.gate;
