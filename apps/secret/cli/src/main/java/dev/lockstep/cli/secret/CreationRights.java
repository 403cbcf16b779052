package dev.lockstep.cli.secret;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.lockstep.apps.secret.CreationRules;
import dev.lockstep.apps.secret.SecretService;
import dev.lockstep.cli.access.RightHolders;
import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.view.AccessRule;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.NullMarked;

/** Turns the {@link CreationRules} of a group without an access policy into access rules. */
@NullMarked
final class CreationRights {
  private final SortedMap<String, List<String>> subjects = new TreeMap<>();

  CreationRights(Map<String, List<UUID>> creators) {
    subjects.put("", List.of(AccessRule.EVERYBODY));
    creators.forEach(
        (prefix, clients) ->
            subjects.put(prefix, clients.stream().map(RightHolders::subject).toList()));
  }

  static RightHolders under(String prefix) {
    return new RightHolders(SecretService.CREATE, new Bytes(prefix.getBytes(UTF_8)));
  }

  /** Those that no longer prefix has made an exception from. */
  List<AccessRule> kept() {
    return rules(false);
  }

  /** The others. An access rule has no exceptions, so each would open names that were reserved. */
  List<AccessRule> dropped() {
    return rules(true);
  }

  private List<AccessRule> rules(boolean withException) {
    return subjects.entrySet().stream()
        .flatMap(
            each ->
                each.getValue().stream()
                    .filter(subject -> hasException(each.getKey(), subject) == withException)
                    .map(under(each.getKey())::rule))
        .toList();
  }

  private boolean hasException(String prefix, String subject) {
    return subjects.entrySet().stream()
        .anyMatch(each -> each.getKey().startsWith(prefix) && !each.getValue().contains(subject));
  }
}
