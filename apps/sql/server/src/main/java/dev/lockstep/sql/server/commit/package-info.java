/** Executes the ordered commands, above all the commits of transactions. */
package dev.lockstep.sql.server.commit;
