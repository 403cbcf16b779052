package dev.lockstep.sql.message;

import org.jspecify.annotations.NullMarked;

/**
 * Consecutive values of a sequence that were reserved for one step.
 *
 * @param source the sequence, as the master named it
 * @param position of their reservation in the order
 */
@NullMarked
public record DrawnRange(String source, long first, int count, long position) {}
