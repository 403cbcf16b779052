package dev.lockstep.cli.secret;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.lockstep.apps.secret.CreationRules;
import dev.lockstep.apps.secret.SecretService;
import dev.lockstep.cli.access.RightHolders;
import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.view.AccessRule;
import java.util.ArrayList;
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
    creators.forEach((prefix, clients) ->
        subjects.put(prefix, clients.stream().map(RightHolders::subject).toList()));
  }

  static RightHolders under(String prefix) {
    return new RightHolders(SecretService.CREATE, bytes(prefix));
  }

  /** The longest prefix decided, so a longer one that omits a subject is an exception. */
  List<AccessRule> rules() {
    List<AccessRule> rules = new ArrayList<>();
    subjects.forEach((prefix, own) ->
        own.forEach(subject ->
            rules.add(
                new AccessRule(
                    subject,
                    List.of(SecretService.CREATE),
                    bytes(prefix),
                    exceptions(prefix, subject)))));
    return rules;
  }

  private List<Bytes> exceptions(String prefix, String subject) {
    return subjects.entrySet().stream()
        .filter(each -> each.getKey().startsWith(prefix) && !each.getValue().contains(subject))
        .map(each -> bytes(each.getKey()))
        .toList();
  }

  private static Bytes bytes(String prefix) {
    return new Bytes(prefix.getBytes(UTF_8));
  }
}
