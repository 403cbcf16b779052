package dev.lockstep.typed;

import org.jspecify.annotations.NullMarked;

/**
 * An entry of an {@link EventLog}.
 *
 * @param position counts the log's events from 1, without gaps
 * @param <E> usually a record
 */
@NullMarked
public record Event<E>(long position, E value) {}
