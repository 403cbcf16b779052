/** Reads and runs SQL scripts, including the output of {@code pg_dump} . */
package dev.lockstep.cli.sql.script;
