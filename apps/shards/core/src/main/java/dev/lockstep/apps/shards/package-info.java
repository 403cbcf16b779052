/**
 * A store whose key ranges move between groups while they serve (docs/applications/shards.md).
 * Replicas run {@link dev.lockstep.apps.shards.Shard}, clients use {@link
 * dev.lockstep.apps.shards.ShardedStore} or {@link dev.lockstep.apps.shards.ShardRouter}, and
 * {@link dev.lockstep.apps.shards.Mover} moves ranges.
 */
package dev.lockstep.apps.shards;
