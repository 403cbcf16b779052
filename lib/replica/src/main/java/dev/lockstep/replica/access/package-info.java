/** Decides what each client may do, and keeps the organisations' revocations and proposals. */
package dev.lockstep.replica.access;
