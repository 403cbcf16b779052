package dev.lockstep.cli.etcd;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.lockstep.api.Need;
import dev.lockstep.apps.etcd.store.EtcdService;
import dev.lockstep.cli.CommandFailure;
import dev.lockstep.cli.Main;
import dev.lockstep.cli.access.AccessEditor;
import dev.lockstep.cli.access.RightHolders;
import dev.lockstep.cli.managers.ApprovalOptions;
import dev.lockstep.config.ClusterDirectory;
import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.view.Access;
import dev.lockstep.protocol.view.AccessRule;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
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
      "It edits the group's access policy, as 'lockstep grant --only' does, and needs the managers' approval. A client has the rights of all rules for its roles, for itself and for 'everyone'."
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
              + " client, role:NAME, or 'everyone'.")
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

  @Mixin private ApprovalOptions approval;
  @Spec private CommandSpec spec;

  /** Made by picocli. */
  EtcdGrantCommand() {}

  @Override
  public Integer call() throws IOException {
    List<String> given = rights();
    store.open();
    String subject = AccessEditor.subject(ClusterDirectory.open(store.directory()), client);
    Bytes keys = new Bytes(prefix.getBytes(UTF_8));
    RightHolders.carryOut(
            store,
            approval,
            spec.commandLine().getOut(),
            access -> edit(access, subject, keys, given))
        .ifPresent(this::report);
    return 0;
  }

  private List<String> rights() throws IOException {
    String words = rights.strip().toLowerCase(Locale.ROOT);
    List<String> given =
        words.equals("none")
            ? List.of()
            : Stream.of(words.split(",", -1)).map(String::strip).toList();
    if (!List.of(Need.READ, Need.WRITE, EtcdService.COMPACT).containsAll(given)) {
      throw new IOException(
          "RIGHTS is '" + rights + "' but must be 'none', or like read,write,compact");
    }
    return given;
  }

  /** A store that is closed already may be closed again. */
  private static Access edit(Access access, String subject, Bytes keys, List<String> given) {
    boolean closes = subject.equals(AccessRule.EVERYBODY) && keys.length() == 0;
    if (given.isEmpty()
        && !closes
        && StoreRights.with(access, subject, keys, given).equals(access)) {
      throw new CommandFailure(
          "this client has no rule for exactly this prefix; see 'lockstep etcd status'");
    }
    return StoreRights.with(access, subject, keys, given);
  }

  private void report(List<AccessRule> rules) {
    EtcdCommand.say(spec, "%s", StoreRights.describe(rules));
    if (new RightHolders(Need.WRITE).among(rules).contains(AccessRule.EVERYBODY)) {
      EtcdCommand.say(
          spec,
          "WARNING: every client may write all keys, until 'lockstep etcd grant DIR everyone none'.");
    }
  }
}
