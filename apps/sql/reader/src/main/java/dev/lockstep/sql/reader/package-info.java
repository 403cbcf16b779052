/**
 * Opens the databases of earlier releases, and describes them for their migration. No serving code
 * depends on it.
 */
package dev.lockstep.sql.reader;
