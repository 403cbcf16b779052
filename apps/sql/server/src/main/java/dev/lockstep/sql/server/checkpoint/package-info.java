/** Keeps the store and the engine in step, and compares the databases of replicas. */
package dev.lockstep.sql.server.checkpoint;
