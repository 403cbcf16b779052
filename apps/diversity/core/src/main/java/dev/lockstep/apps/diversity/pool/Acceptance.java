package dev.lockstep.apps.diversity.pool;

import java.time.LocalDate;
import org.jspecify.annotations.NullMarked;

/**
 * The operator's decision to live with a flaw.
 *
 * @param until the last day on which it holds
 */
@NullMarked
public record Acceptance(String id, String reason, LocalDate until) {}
