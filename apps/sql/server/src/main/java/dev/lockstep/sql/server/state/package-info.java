/** What all replicas know in common: the schema, sequences, locks and the history of commits. */
package dev.lockstep.sql.server.state;
