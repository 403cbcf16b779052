/** Takes requests from the connections of clients, and routes their replies. Not API. */
package dev.lockstep.replica.clients;
