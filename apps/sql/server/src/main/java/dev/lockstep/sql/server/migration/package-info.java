/** Moves the database of an earlier release into this one. */
package dev.lockstep.sql.server.migration;
