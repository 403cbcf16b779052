/** The experiments of {@code lockstep shards bench}. */
package dev.lockstep.apps.shards.bench;
