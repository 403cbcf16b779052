/**
 * The console: it polls the replicas' admin endpoints, weighs what they say, and serves one page.
 */
package dev.lockstep.apps.gateway.console;
