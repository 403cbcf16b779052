/**
 * The HTTP gateway: the routes that every service has, and the server for them and those of
 * applications.
 */
package dev.lockstep.apps.gateway;
