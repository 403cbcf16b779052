/**
 * The databases under the replicas, behind the small interface {@link
 * dev.lockstep.sql.reader.release6.server.engine.Engine}.
 */
package dev.lockstep.sql.reader.release6.server.engine;
