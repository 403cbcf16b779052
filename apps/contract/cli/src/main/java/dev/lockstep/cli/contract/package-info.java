/** The {@code lockstep contract} command, and the routes for contracts in the HTTP gateway. */
package dev.lockstep.cli.contract;
