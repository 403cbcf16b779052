/** The port at which clients send the statements of their transactions. */
package dev.lockstep.sql.server.session;
