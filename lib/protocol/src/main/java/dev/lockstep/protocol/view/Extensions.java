package dev.lockstep.protocol.view;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.bytes.DecodeException;
import dev.lockstep.protocol.bytes.Decoder;
import dev.lockstep.protocol.bytes.Encoder;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * The settings of a view beyond its fixed fields, each a key with a number (RULES 45). Immutable.
 *
 * <p>A {@link ViewChange} has a field for them. In the bytes of a {@link View} they share the list
 * of revoked identities, because that is the only part that clients of earlier releases pass on,
 * and hash, without understanding it. Every entry is shorter than an identity, so it revokes
 * nobody. Only this class and {@link Attachment} know that encoding.
 *
 * @param values of the keys that are stated
 */
@NullMarked
public record Extensions(Map<Key, Integer> values) {
  /** States nothing. */
  public static final Extensions NONE = new Extensions(Map.of());

  /** Release 0.4 reads version 2 from this entry, so every later version has it too. */
  private static final Bytes SECOND_RULES = new Bytes("rules=2".getBytes(US_ASCII));

  /** The ordinals are part of the wire format. A new key needs a new {@link RulesVersion}. */
  public enum Key {
    /** The {@link RulesVersion}. */
    RULES("rules=", RulesVersion.FIRST),
    /** See {@link LeasePolicy}. */
    LEASE_MICROS("lease=", 0),
    /** The version under which the service executes (RULES 49). */
    SERVICE("service=", 1),
    /**
     * How often the managers have corrected the time (RULES 7). From {@link RulesVersion#FOURTH}.
     */
    TIME("time=", 0),

    /**
     * The newest version of the code that executes a switch, if that is above the switch's own
     * (RULES 49). From {@link RulesVersion#FIFTH}.
     */
    CODE("code=", 0);

    private final String label;
    private final int unstated;

    Key(String label, int unstated) {
      this.label = label;
      this.unstated = unstated;
    }

    private boolean owns(Bytes entry) {
      return entry.length() == label.length() + Integer.BYTES
          && new String(entry.array(), 0, label.length(), US_ASCII).equals(label);
    }

    /** Its value in a view's list. */
    int in(List<Bytes> entries) {
      for (Bytes entry : entries) {
        if (owns(entry)) {
          return Math.max(unstated, ByteBuffer.wrap(entry.array()).getInt(label.length()));
        }
      }
      return this == RULES && entries.contains(SECOND_RULES) ? RulesVersion.SECOND : unstated;
    }

    /**
     * The list with this value. Views are certified, so the order of the entries must not change.
     */
    List<Bytes> set(List<Bytes> entries, int value) {
      if (in(entries) == value) {
        return entries;
      }
      List<Bytes> next = new ArrayList<>(entries);
      next.removeIf(this::owns);
      if (this == RULES && !next.contains(SECOND_RULES)) {
        next.add(SECOND_RULES);
      }
      if (in(next) != value) {
        ByteBuffer entry = ByteBuffer.allocate(label.length() + Integer.BYTES);
        next.add(new Bytes(entry.put(label.getBytes(US_ASCII)).putInt(value).array()));
      }
      return next;
    }
  }

  public Extensions {
    values = Collections.unmodifiableMap(new TreeMap<>(values));
  }

  /** What a service version needs: itself, and the rules that know it. */
  public static Extensions ofService(int version) {
    return version == 1
        ? NONE
        : new Extensions(Map.of(Key.RULES, RulesVersion.THIRD, Key.SERVICE, version));
  }

  /** The versions and counts of a view, which no later view goes below. */
  public static Extensions versionsOf(View view) {
    return new Extensions(
        Map.of(
            Key.RULES,
            view.rulesVersion(),
            Key.SERVICE,
            view.serviceVersion(),
            Key.TIME,
            view.timeCorrections(),
            Key.CODE,
            Key.CODE.in(view.revoked())));
  }

  /** The stated value, or that of a view which states none. */
  public int get(Key key) {
    return values.getOrDefault(key, key.unstated);
  }

  /** States what either states, with the higher value. */
  Extensions and(Extensions other) {
    Map<Key, Integer> both = new TreeMap<>(values);
    other.values.forEach((key, value) -> both.merge(key, value, Math::max));
    return new Extensions(both);
  }

  /** A view's list in which each value is at least the one stated here. */
  List<Bytes> raise(List<Bytes> entries) {
    List<Bytes> next = entries;
    for (Key key : values.keySet()) {
      next = key.set(next, Math.max(get(key), key.in(next)));
    }
    return next;
  }

  /** A view's list without the extensions. */
  static List<Bytes> identities(List<Bytes> entries) {
    return entries.stream()
        .filter(each ->
            !each.equals(SECOND_RULES)
                && Stream.of(Key.values()).noneMatch(key -> key.owns(each))
                && Stream.of(Attachment.values()).noneMatch(key -> key.owns(each)))
        .toList();
  }

  void encodeTo(Encoder out) {
    out.u8(values.size());
    values.forEach((key, value) -> out.u8(key.ordinal()).i32(value));
  }

  static Extensions decode(Decoder in) throws DecodeException {
    Map<Key, Integer> values = new EnumMap<>(Key.class);
    for (int left = in.u8(); left > 0; left--) {
      values.put(in.oneOf(Key.values(), "extension"), in.i32());
    }
    Extensions read = new Extensions(values);
    int oldest =
        values.containsKey(Key.CODE)
            ? RulesVersion.FIFTH
            : values.containsKey(Key.TIME) ? RulesVersion.FOURTH : RulesVersion.THIRD;
    if (read.get(Key.RULES) < oldest || read.get(Key.RULES) > RulesVersion.NEWEST) {
      throw in.refuse("extensions for rules version " + read.get(Key.RULES));
    }
    return read;
  }
}
