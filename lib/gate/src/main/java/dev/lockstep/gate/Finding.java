package dev.lockstep.gate;

import org.jspecify.annotations.NullMarked;

/**
 * A place at which a service can behave differently on another replica or after a restart.
 *
 * @param text names the file, the line, the cause and the replacement
 * @param reachesData whether stored data or a reply can depend on it
 * @param isMissingCode whether this JVM cannot link the code, which may be so on one machine only
 */
@NullMarked
public record Finding(String text, boolean reachesData, boolean isMissingCode) {}
