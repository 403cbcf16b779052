/**
 * Version 1 of the SQL rules, by which the logs of releases up to 0.2 are replayed. It also decides
 * what their drivers may do. Nothing here may change, and {@code GoldenPlansTest} holds its plans.
 */
package dev.lockstep.sql.reader.release6.server.version1;
