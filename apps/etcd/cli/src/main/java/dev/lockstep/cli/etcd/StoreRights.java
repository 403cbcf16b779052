package dev.lockstep.cli.etcd;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.lockstep.api.Need;
import dev.lockstep.apps.etcd.proto.Policy;
import dev.lockstep.apps.etcd.store.EtcdService;
import dev.lockstep.cli.Json;
import dev.lockstep.cli.access.AccessEditor;
import dev.lockstep.cli.access.RightHolders;
import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.view.Access;
import dev.lockstep.protocol.view.AccessRule;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** The access rules of a store. */
@NullMarked
final class StoreRights {
  private StoreRights() {}

  /** The rules that a store keeps itself until its group has an access policy. */
  static List<AccessRule> of(Policy policy) {
    Access access = new Access(List.of(), List.of());
    for (var rule : policy.getRulesList()) {
      ByteBuffer id = rule.getClient().asReadOnlyByteBuffer();
      String subject =
          id.hasRemaining() ? AccessRule.client(id.getLong(), id.getLong()) : AccessRule.EVERYBODY;
      Bytes prefix = new Bytes(rule.getPrefix().toByteArray());
      List<String> rights =
          Stream.of(
                  rule.getRead() ? Need.READ : "",
                  rule.getWrite() ? Need.WRITE : "",
                  rule.getCompact() ? EtcdService.COMPACT : "")
              .filter(right -> !right.isEmpty())
              .toList();
      for (String right : rights) {
        Bytes keys = right.equals(EtcdService.COMPACT) ? Bytes.EMPTY : prefix;
        access = AccessEditor.with(access, new AccessRule(subject, List.of(right), keys));
      }
    }
    return access.rules();
  }

  /** Sets the rights under a prefix. Compaction affects all keys, so it goes into their rule. */
  static Access with(Access access, String subject, Bytes prefix, List<String> rights) {
    List<String> onKeys =
        rights.stream().filter(each -> !each.equals(EtcdService.COMPACT)).toList();
    Access next =
        onKeys.isEmpty()
            ? AccessEditor.without(access, subject, prefix, any -> true)
            : AccessEditor.withOnly(access, new AccessRule(subject, onKeys, prefix));
    return rights.contains(EtcdService.COMPACT)
        ? new RightHolders(EtcdService.COMPACT).change(next, List.of(subject), List.of())
        : next;
  }

  static Map<String, Object> fields(AccessRule rule) {
    return Json.fields(
        "client",
        rule.subject().equals(AccessRule.EVERYBODY)
            ? "everyone"
            : RightHolders.shown(rule.subject()),
        "prefix",
        new String(rule.prefix().array(), UTF_8),
        "rights",
        rule.rights());
  }

  static String describe(List<AccessRule> rules) {
    return rules.isEmpty()
        ? "Access rules: none, so no client may use any key."
        : rules.stream()
            .map(rule -> "\n  " + rule)
            .collect(Collectors.joining("", "Access rules:", ""));
  }
}
