/** The {@code lockstep shards} command. */
package dev.lockstep.cli.shards;
