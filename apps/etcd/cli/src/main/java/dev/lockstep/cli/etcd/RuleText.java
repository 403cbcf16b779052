package dev.lockstep.cli.etcd;

import dev.lockstep.apps.etcd.proto.AccessRule;
import dev.lockstep.apps.etcd.proto.Policy;
import dev.lockstep.protocol.message.ClientId;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** Shows access rules. */
@NullMarked
final class RuleText {
  static final String EVERYONE = "everyone";

  private RuleText() {}

  static Map<String, Object> fields(AccessRule rule) {
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("client", client(rule));
    fields.put("prefix", rule.getPrefix().toStringUtf8());
    fields.put("rights", rights(rule));
    return fields;
  }

  static String describe(Policy policy) {
    StringBuilder text = new StringBuilder("Access rules:");
    for (AccessRule rule : policy.getRulesList()) {
      String prefix = rule.getPrefix().toStringUtf8().replaceAll("\\p{Cc}", "?");
      text.append(
          "%n  %s may %s %s"
              .formatted(
                  client(rule),
                  String.join(", ", rights(rule)),
                  prefix.isEmpty() ? "all keys" : "the prefix '" + prefix + "'"));
    }
    return text + (policy.getRulesCount() == 0 ? " none, so no client may use any key." : "");
  }

  private static String client(AccessRule rule) {
    ByteBuffer id = rule.getClient().asReadOnlyByteBuffer();
    return id.hasRemaining() ? new ClientId(id.getLong(), id.getLong()).toString() : EVERYONE;
  }

  private static List<String> rights(AccessRule rule) {
    return Stream.of(
            rule.getRead() ? "read" : "",
            rule.getWrite() ? "write" : "",
            rule.getCompact() ? "compact" : "")
        .filter(right -> !right.isEmpty())
        .toList();
  }
}
