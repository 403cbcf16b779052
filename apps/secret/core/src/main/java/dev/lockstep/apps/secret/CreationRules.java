package dev.lockstep.apps.secret;

import dev.lockstep.services.command.ByteReader;
import dev.lockstep.services.command.ByteWriter;
import dev.lockstep.services.command.RefusedException;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.NullMarked;

/**
 * Who may create which names in a group without an access policy. The longest prefix that a name
 * has decides, and anybody may create a name that has none. Under a policy, the right {@link
 * SecretService#CREATE} decides instead.
 *
 * @param serial how many {@link SecretDecision}s the managers have made
 */
@NullMarked
public record CreationRules(long serial, SortedMap<String, List<UUID>> creators) {
  static final int MAX_PREFIXES = 128;
  static final CreationRules NONE = new CreationRules(0, new TreeMap<>());

  /** Copies the map. */
  public CreationRules {
    creators = Collections.unmodifiableSortedMap(new TreeMap<>(creators));
  }

  boolean allows(String name, UUID client) {
    return creators.entrySet().stream()
        .filter(each -> name.startsWith(each.getKey()))
        .reduce((shorter, longer) -> longer)
        .map(each -> each.getValue().contains(client))
        .orElse(true);
  }

  CreationRules after(SecretDecision decision) {
    SortedMap<String, List<UUID>> next = new TreeMap<>(creators);
    if (decision.kind() == SecretDecision.Kind.RESERVE) {
      next.put(decision.name(), decision.clients());
    } else if (decision.kind() == SecretDecision.Kind.RELEASE) {
      next.remove(decision.name());
    }
    return new CreationRules(decision.serial(), next);
  }

  ByteWriter writeTo(ByteWriter out) {
    out.i64(serial).i32(creators.size());
    creators.forEach((prefix, clients) -> SecretInfo.writeClients(out.text(prefix), clients));
    return out;
  }

  static CreationRules read(ByteReader in) throws RefusedException {
    long serial = in.i64();
    SortedMap<String, List<UUID>> creators = new TreeMap<>();
    for (int left = in.count(Integer.BYTES); left > 0; left--) {
      creators.put(in.string(SecretInfo.MAX_NAME_BYTES), SecretInfo.readClients(in));
    }
    return new CreationRules(serial, creators);
  }
}
