package dev.lockstep.cli.etcd;

import com.google.protobuf.ByteString;
import dev.lockstep.apps.etcd.proto.AccessRule;
import dev.lockstep.apps.etcd.proto.Policy;
import dev.lockstep.apps.etcd.store.AccessRules;
import dev.lockstep.cli.CommandFailure;
import dev.lockstep.cli.Main;
import dev.lockstep.config.ClusterDirectory;
import dev.lockstep.protocol.message.ClientId;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.UUID;
import java.util.concurrent.Callable;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The {@code lockstep etcd grant} command. */
@Command(
    name = "grant",
    description = {
      "Set what a client may do with the keys under a prefix.",
      "A client has the rights of all its rules and of those for 'everyone'. A new store lets"
          + " everyone do everything, until 'grant DIR everyone none'. It needs the managers'"
          + " approval."
    },
    sortOptions = false,
    mixinStandardHelpOptions = true,
    versionProvider = Main.Version.class)
@NullMarked
final class EtcdGrantCommand implements Callable<Integer> {
  @Mixin private StoreArgument store;

  @Parameters(
      index = "1",
      paramLabel = "CLIENT",
      description =
          "A name from 'lockstep client-cert', an identity like c12ab-34cd, 'client' for the first"
              + " client, or 'everyone'.")
  private String client;

  @Parameters(
      index = "2",
      paramLabel = "RIGHTS",
      description =
          "Any of read, write and compact, with commas between them; or 'none', which removes the"
              + " rule. Compaction affects all keys.")
  private String rights;

  @Option(
      names = "--prefix",
      paramLabel = "PREFIX",
      defaultValue = "",
      description = "The keys of the rule (default: all).")
  private String prefix;

  @Mixin private PolicyEditor editor;
  @Spec private CommandSpec spec;

  /** Made by picocli. */
  EtcdGrantCommand() {}

  @Override
  public Integer call() throws IOException {
    AccessRule rule = rule();
    editor.change(store, policy -> replace(policy, rule)).ifPresent(this::report);
    return 0;
  }

  private AccessRule rule() throws IOException {
    AccessRule.Builder rule = AccessRule.newBuilder().setPrefix(ByteString.copyFromUtf8(prefix));
    if (rule.getPrefix().size() > AccessRules.MAX_PREFIX_BYTES) {
      throw new IOException("--prefix has more than " + AccessRules.MAX_PREFIX_BYTES + " bytes");
    }
    String words = rights.strip().toLowerCase(Locale.ROOT);
    for (String right : words.equals("none") ? new String[0] : words.split(",", -1)) {
      switch (right.strip()) {
        case "read" -> rule.setRead(true);
        case "write" -> rule.setWrite(true);
        case "compact" -> rule.setCompact(true);
        default ->
            throw new IOException(
                "RIGHTS is '" + rights + "' but must be 'none', or like read,write,compact");
      }
    }
    if (!client.equals(RuleText.EVERYONE)) {
      ClientId id = ClusterDirectory.open(store.directory()).clientId(client);
      rule.setClient(AccessRules.identity(new UUID(id.high(), id.low())));
    }
    return rule.build();
  }

  private static void replace(Policy.Builder policy, AccessRule rule) {
    List<AccessRule> rules = new ArrayList<>(policy.getRulesList());
    boolean existed =
        rules.removeIf(
            old ->
                old.getClient().equals(rule.getClient())
                    && old.getPrefix().equals(rule.getPrefix()));
    if (rule.getRead() || rule.getWrite() || rule.getCompact()) {
      rules.add(rule);
    } else if (!existed) {
      throw new CommandFailure(
          "this client has no rule for exactly this prefix; see 'lockstep etcd status'");
    }
    if (rules.size() > AccessRules.MAX_RULES) {
      throw new CommandFailure("a store has at most " + AccessRules.MAX_RULES + " rules");
    }
    policy.clearRules().addAllRules(rules);
  }

  private void report(Policy policy) {
    EtcdCommand.say(spec, "%s", RuleText.describe(policy));
    boolean isOpen =
        policy.getRulesList().stream()
            .anyMatch(
                rule ->
                    rule.getClient().isEmpty() && rule.getPrefix().isEmpty() && rule.getWrite());
    if (isOpen) {
      EtcdCommand.say(
          spec,
          "WARNING: every client may write all keys, until 'lockstep etcd grant DIR everyone none'.");
    }
  }
}
