/** Writes, loads and transfers checkpoints. Not API. */
package dev.lockstep.replica.checkpoints;
