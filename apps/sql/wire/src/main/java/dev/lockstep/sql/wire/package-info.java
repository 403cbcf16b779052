/**
 * Serves a replicated PostgreSQL database through PostgreSQL's protocol 3.0. {@link
 * dev.lockstep.sql.wire.WireServer} gives each connection a thread and a session of the group.
 */
package dev.lockstep.sql.wire;
