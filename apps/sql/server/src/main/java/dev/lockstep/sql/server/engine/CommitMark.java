package dev.lockstep.sql.server.engine;

import org.jspecify.annotations.NullMarked;

/**
 * What the engine stores with each verdict on a commit, in the same transaction as its rows.
 *
 * @param position of the command in the order
 * @param tag stands for all verdicts up to this one
 */
@NullMarked
public record CommitMark(long position, long timeMicros, long tag) {}
