/**
 * The HTTP server of the gateway and the console. An application describes each of its calls as a
 * {@link dev.lockstep.http.Route}; only {@link dev.lockstep.http.WebServer} loads Vert.x.
 */
package dev.lockstep.http;
