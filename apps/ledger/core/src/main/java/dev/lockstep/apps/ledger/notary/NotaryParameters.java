package dev.lockstep.apps.ledger.notary;

import dev.lockstep.apps.ledger.ClientIds;
import dev.lockstep.apps.ledger.Ledger;
import dev.lockstep.protocol.bytes.DecodeException;
import dev.lockstep.protocol.bytes.Decoder;
import dev.lockstep.protocol.bytes.Encoder;
import dev.lockstep.protocol.view.AccessRule;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.NullMarked;

/**
 * The notary's limits, which its parameters set first. A commit counts its inputs against the
 * quotas, and at least 1.
 *
 * @param clients those with a quota of their own. In a group without an access policy only they may
 *     commit, unless there are none
 */
@NullMarked
public record NotaryParameters(long states, SortedMap<UUID, Long> clients) {
  /** The quota of the whole notary. */
  public static final String STATES = "notary.states";

  /** A list like {@code ID,ID:QUOTA}. */
  public static final String CLIENTS = "notary.clients";

  /** The default of {@link #STATES}. */
  public static final long DEFAULT_STATES = 5_000_000;

  /** The largest quota. */
  public static final long MAX_STATES = 500_000_000;

  /** More than a parameter can name. */
  private static final int MAX_CLIENTS = 16_384;

  private static final int CLIENT_BYTES = 3 * Long.BYTES;

  /**
   * Reads them from a group's parameters.
   *
   * @throws IllegalArgumentException with one sentence
   */
  public static NotaryParameters of(Map<String, String> parameters) {
    for (String name : parameters.keySet()) {
      if (name.startsWith("notary.") && !name.equals(STATES) && !name.equals(CLIENTS)) {
        throw new IllegalArgumentException(
            "there is no parameter " + name + "; a notary has " + STATES + " and " + CLIENTS);
      }
    }
    String total = parameters.get(STATES);
    long states = total == null ? DEFAULT_STATES : quota(STATES, total);
    SortedMap<UUID, Long> clients = new TreeMap<>();
    String named = parameters.get(CLIENTS);
    for (String each : named == null ? new String[0] : named.split(",", -1)) {
      String[] parts = each.split(":", 2);
      long quota = parts.length == 1 ? states : quota(CLIENTS, parts[1]);
      if (clients.put(ClientIds.parse(CLIENTS, parts[0]), quota) != null) {
        throw new IllegalArgumentException(CLIENTS + " names " + parts[0] + " twice");
      }
    }
    return new NotaryParameters(states, Collections.unmodifiableSortedMap(clients));
  }

  /** The access rules that let the listed clients commit, or this subject if there are none. */
  public List<AccessRule> asRules(String unlessListed) {
    return clients.isEmpty()
        ? List.of(AccessRule.of(unlessListed, Ledger.COMMIT))
        : clients.keySet().stream()
            .map(id -> AccessRule.client(id.getMostSignificantBits(), id.getLeastSignificantBits()))
            .map(subject -> AccessRule.of(subject, Ledger.COMMIT))
            .toList();
  }

  boolean mayCommit(UUID client) {
    return clients.isEmpty() || clients.containsKey(client);
  }

  Encoder encodeTo(Encoder out) {
    out.i64(states).i32(clients.size());
    clients.forEach((id, quota) ->
        out.i64(id.getMostSignificantBits()).i64(id.getLeastSignificantBits()).i64(quota));
    return out;
  }

  static NotaryParameters decode(Decoder in) throws DecodeException {
    long states = quota(in);
    SortedMap<UUID, Long> clients = new TreeMap<>();
    in.list(
            MAX_CLIENTS,
            CLIENT_BYTES,
            "clients",
            each -> Map.entry(new UUID(each.i64(), each.i64()), quota(each)))
        .forEach(each -> clients.put(each.getKey(), each.getValue()));
    return new NotaryParameters(states, Collections.unmodifiableSortedMap(clients));
  }

  private static long quota(Decoder in) throws DecodeException {
    long quota = in.i64();
    if (quota < 1 || quota > MAX_STATES) {
      throw in.refuse("a quota of " + quota);
    }
    return quota;
  }

  /**
   * Reads a quota.
   *
   * @throws IllegalArgumentException with one sentence that starts with the name
   */
  public static long quota(String name, String text) {
    long quota = text.strip().matches("[0-9]{1,10}") ? Long.parseLong(text.strip()) : 0;
    if (quota < 1 || quota > MAX_STATES) {
      throw new IllegalArgumentException(
          name + " has the quota '" + text + "', but a quota is 1 to " + MAX_STATES);
    }
    return quota;
  }
}
