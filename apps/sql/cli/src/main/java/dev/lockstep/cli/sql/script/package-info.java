/** Reads and runs SQL scripts, including the output of {@code pg_dump} and of H2's SCRIPT. */
package dev.lockstep.cli.sql.script;
