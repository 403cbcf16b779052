/**
 * The sorted store and its rolling checkpoints; docs/internals/rolling-checkpoints.md has the
 * format and the argument for its safety.
 *
 * <p>{@link dev.lockstep.storage.rolling.RollingStore} collects changes on the heap. At points that
 * depend only on the sequence of writes, {@link dev.lockstep.storage.rolling.SegmentQueue} turns
 * them into a segment and applies them to the {@link dev.lockstep.storage.rolling.Index}. This
 * package opens no files and starts no threads, so the simulator runs it unchanged.
 */
package dev.lockstep.storage.rolling;
