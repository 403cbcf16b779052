/**
 * The HTTP endpoints that Fabric's operators know: the channel participation API behind {@code
 * osnadmin}, and the operations service with health, version and metrics.
 */
package dev.lockstep.fabric.admin;
