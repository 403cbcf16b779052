package dev.lockstep.api;

import org.jspecify.annotations.NullMarked;

/**
 * Marks a service whose replies differ between executions by design, such as one with randomized
 * signatures and a {@link ReplyComparator}. Replays and other replicas are then compared only by
 * its pushes and its writes. It has no effect on a service inside a {@link ServiceWrapper}.
 */
@NullMarked
public interface VaryingReplies {}
