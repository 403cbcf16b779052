/** The {@code lockstep secret} command, and the routes for secrets in the HTTP gateway. */
package dev.lockstep.cli.secret;
