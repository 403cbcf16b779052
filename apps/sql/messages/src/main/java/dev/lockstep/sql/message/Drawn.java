package dev.lockstep.sql.message;

import dev.lockstep.services.command.ByteReader;
import dev.lockstep.services.command.ByteWriter;
import dev.lockstep.services.command.RefusedException;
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
  public static final Drawn NONE = new Drawn(Map.of(), "");

  public Drawn {
    values = Collections.unmodifiableMap(new TreeMap<>(values));
  }

  /** These, followed by later ones. */
  public Drawn then(Drawn later) {
    if (later.values.isEmpty()) {
      return this;
    }
    Map<String, Long> all = new TreeMap<>(values);
    all.putAll(later.values);
    return new Drawn(all, later.last.isEmpty() ? last : later.last);
  }

  void write(ByteWriter out) {
    out.i32(values.size());
    values.forEach((sequence, value) -> out.text(sequence).i64(value));
    out.text(last);
  }

  static Drawn read(ByteReader in) throws RefusedException {
    Map<String, Long> values = new TreeMap<>();
    for (int i = in.count(12); i > 0; i--) {
      values.put(MessageCodec.name(in), in.i64());
    }
    return new Drawn(values, MessageCodec.name(in));
  }
}
