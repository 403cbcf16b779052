package dev.lockstep.sql.reader.release6.message;

import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/**
 * What {@code currval} and {@code lastval} give.
 *
 * @param values by the qualified name of the sequence
 * @param last the sequence that was drawn from last; empty if there is none
 */
@NullMarked
public record Drawn(Map<String, Long> values, String last) {

  public Drawn {
    values = Collections.unmodifiableMap(new TreeMap<>(values));
  }
}
