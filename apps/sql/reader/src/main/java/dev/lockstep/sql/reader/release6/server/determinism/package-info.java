/**
 * Makes statements do the same on every replica, or refuses them. {@link
 * dev.lockstep.sql.reader.release6.server.determinism.FunctionPolicy} and {@link
 * dev.lockstep.sql.reader.release6.server.determinism.StatementPolicy} are the tables of what is
 * done with what; docs/applications/sql-rules.md tells them to people.
 */
package dev.lockstep.sql.reader.release6.server.determinism;
