/**
 * The open transactions that a replica runs for their committees, with their locks and savepoints.
 */
package dev.lockstep.sql.server.transaction;
