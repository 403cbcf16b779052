/** Analyzes and executes one statement, and describes its effect. */
package dev.lockstep.sql.server.statement;
