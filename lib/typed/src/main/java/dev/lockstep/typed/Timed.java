package dev.lockstep.typed;

import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * An event with the group's time of the call or timer that appended it. See {@link
 * EventReader#withTimes}.
 *
 * @param time empty for an event of a migration, or from before the group's upgrade to 0.7
 * @param <E> the type of the events
 */
@NullMarked
public record Timed<E>(Optional<Instant> time, E value) {}
