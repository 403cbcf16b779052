package dev.lockstep.sql.reader.release6.message;

import org.jspecify.annotations.NullMarked;

/**
 * Consecutive values of a sequence that were reserved for one step.
 *
 * @param source the sequence, as the master named it
 */
@NullMarked
public record DrawnRange(String source, long first, int count) {}
