/** Writes and loads checkpoints, and compares the databases of replicas. */
package dev.lockstep.sql.server.checkpoint;
