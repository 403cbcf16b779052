package dev.lockstep.cli.shards;

import dev.lockstep.apps.shards.Balancer;
import dev.lockstep.apps.shards.Group;
import dev.lockstep.apps.shards.Groups;
import dev.lockstep.apps.shards.KeyRange;
import dev.lockstep.apps.shards.Mover;
import dev.lockstep.apps.shards.Overview;
import dev.lockstep.apps.shards.Setup;
import dev.lockstep.apps.shards.StoreFolder;
import dev.lockstep.cli.CommandFailure;
import dev.lockstep.cli.Main;
import dev.lockstep.cli.Text;
import dev.lockstep.crypto.ManagerKey;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The {@code lockstep shards} command. */
@Command(
    name = "shards",
    description = {
      "Spread a key-value store over several groups, and move key ranges while they serve.",
      "'lockstep kv STORE ...' reads and writes the store."
    },
    subcommands = {ShardsInitGroupCommand.class, ShardsShowCommand.class, ShardsBenchCommand.class},
    mixinStandardHelpOptions = true,
    versionProvider = Main.Version.class)
@NullMarked
final class ShardsCommand implements Runnable {
  @Spec private CommandSpec spec;

  /** Made by picocli. */
  ShardsCommand() {}

  @Override
  public void run() {
    throw bad("Missing subcommand");
  }

  private ParameterException bad(@Nullable String sentence) {
    return new ParameterException(spec.commandLine(), Text.printable(String.valueOf(sentence)));
  }

  private void say(String line) {
    spec.commandLine().getOut().println(line);
    spec.commandLine().getOut().flush();
  }

  private void withMover(Groups groups, Consumer<Mover> work) {
    StoppableMove.run(groups, spec.commandLine(), work);
  }

  private String name(String text) {
    try {
      Group.checkName(text);
      return text;
    } catch (IllegalArgumentException e) {
      throw bad(e.getMessage() + ", but is '" + text + "'");
    }
  }

  @Command(
      name = "init",
      description = {
        "Form a store from running groups, or add groups to one.",
        "In a new store the first group owns all keys. The command needs the folders 'manager' and"
            + " 'authority' of every group, and can be repeated after a failure."
      },
      mixinStandardHelpOptions = true)
  void init(
      @Mixin StoreArgument store,
      @Option(
              names = "--group",
              paramLabel = "NAME=DIR",
              description =
                  "A group, and the folder that 'shards init-group' made for it. May be repeated.")
          @Nullable List<String> added)
      throws IOException {
    Path path = store.folder();
    boolean exists = StoreFolder.exists(path);
    if (!exists && added == null) {
      throw bad("A new store needs at least one --group NAME=DIR");
    } else if (Files.isRegularFile(path)
        || Files.exists(path.resolve("cluster.yaml"))
        || Files.exists(path.resolve("client.yaml"))) {
      throw new IOException(
          path + " is a file, or the folder of a cluster or client; give the store its own folder");
    }
    Map<String, Path> groups =
        new LinkedHashMap<>(exists ? StoreFolder.open(path).groups() : Map.of());
    for (String each : added == null ? List.<String>of() : added) {
      String[] pair = each.split("=", 2);
      if (pair.length < 2 || pair[1].isEmpty()) {
        throw bad("--group is '" + each + "' but must be NAME=DIR");
      }
      Path folder = Path.of(pair[1]);
      Path before = groups.putIfAbsent(name(pair[0]), folder);
      if (before != null
          && !(Files.exists(before) && Files.exists(folder) && Files.isSameFile(before, folder))) {
        throw bad(
            "The name "
                + pair[0]
                + " is taken by "
                + before
                + "; if that folder has moved, edit "
                + path.resolve(StoreFolder.FILE));
      }
    }
    StoreFolder folder = new StoreFolder(path, groups);
    Duration timeout = store.timeout();
    Map<String, List<ManagerKey>> keys = StoreArgument.prepare(folder);
    try (Groups connected = folder.connectAsMover(timeout)) {
      Setup setup = new Setup(connected, keys);
      if (setup.enroll()) {
        say("Created a new store.");
      }
      folder.write();
      say(StoreFolder.FILE + " lists the groups " + String.join(", ", groups.keySet()) + ".");
      setup.requireReconciled();
      ShardsShowCommand.print(Overview.of(connected), spec.commandLine().getOut());
    }
  }

  @Command(
      name = "move",
      description = {
        "Give a range of keys to a group. This both splits and merges ranges.",
        "Only the slices in transit pause. Ctrl-C and SIGTERM end the move after them. If the command is stopped or killed, run it again."
      },
      mixinStandardHelpOptions = true)
  void move(
      @Mixin StoreArgument store,
      @Option(
              names = "--from",
              paramLabel = "KEY",
              description = "The first key (default: the smallest).")
          @Nullable String from,
      @Option(
              names = "--to",
              paramLabel = "KEY",
              description = "The end of the range, exclusive (default: none).")
          @Nullable String to,
      @Option(names = "--hex", description = "The keys are hexadecimal bytes instead of text.")
          boolean hex,
      @Option(
              names = "--group",
              paramLabel = "NAME",
              required = true,
              description = "The new owner.")
          String group)
      throws IOException {
    if (from == null && to == null) {
      throw bad("Give --from, --to or both; --from '' means all keys");
    }
    KeyRange range;
    try {
      range =
          KeyRange.of(
              from == null ? new byte[0] : key(from, hex), to == null ? null : key(to, hex));
    } catch (IllegalArgumentException e) {
      throw bad("--from and --to are not valid: " + e.getMessage());
    }
    String target = name(group);
    try (Groups groups = store.connect()) {
      withMover(
          groups,
          mover -> {
            if (!mover.move(range, target)) {
              say("Group " + target + " owns " + range + " already.");
            }
          });
    }
  }

  private byte[] key(String text, boolean hex) {
    if (hex && !(text.length() % 2 == 0 && text.chars().allMatch(HexFormat::isHexDigit))) {
      throw bad("With --hex a key must be pairs of hexadecimal digits, not '" + text + "'");
    }
    return hex ? HexFormat.of().parseHex(text) : Text.bytes(text);
  }

  @Command(
      name = "drain",
      description = {
        "Move all ranges of a group to the others, and remove it from the store's file.",
        "It can then be stopped. 'shards init' adds it again."
      },
      mixinStandardHelpOptions = true)
  void drain(
      @Mixin StoreArgument store,
      @Parameters(index = "1", paramLabel = "NAME", description = "The group to empty.")
          String group,
      @Option(
              names = "--group",
              paramLabel = "NAME",
              description =
                  "The new owner (default: for each range, the group with the least data).")
          @Nullable String target)
      throws IOException {
    try (Groups groups = store.connect()) {
      withMover(groups, mover -> mover.drain(name(group), target == null ? null : name(target)));
    }
    Map<String, Path> remaining = new LinkedHashMap<>(StoreFolder.open(store.folder()).groups());
    remaining.remove(group);
    new StoreFolder(store.folder(), remaining).write();
    say(
        "Group "
            + group
            + " owns nothing and has left "
            + StoreFolder.FILE
            + ". It can be stopped.");
  }

  @Command(
      name = "balance",
      description = {
        "Propose one move that evens out the calls of the busiest and the least busy group.",
        "It uses the calls of the last 5 s, and prefers a range with little data."
      },
      mixinStandardHelpOptions = true)
  void balance(
      @Mixin StoreArgument store,
      @Option(names = "--apply", description = "Make the move.") boolean apply)
      throws IOException {
    try (Groups groups = store.connect()) {
      Balancer.Proposal move = Balancer.propose(groups).orElse(null);
      if (move == null) {
        say("No move would help: the load is even, too low, or on a single key.");
        return;
      }
      say(
          String.format(
              Locale.ROOT,
              "Group %s serves %.0f calls/s and group %s %.0f. Moving %s (%s) shifts %.0f calls/s.",
              move.source(),
              move.sourceRate(),
              move.target(),
              move.targetRate(),
              move.ranges().stream().map(KeyRange::toString).collect(Collectors.joining(" and ")),
              MoveProgress.size(move.bytes()),
              move.movedRate()));
      if (apply) {
        withMover(groups, mover -> mover.apply(move));
      } else {
        say("Nothing was changed; add --apply.");
      }
    }
  }

  @Command(
      name = "resume",
      description = "Finish all interrupted moves.",
      mixinStandardHelpOptions = true)
  void resume(@Mixin StoreArgument store) throws IOException {
    try (Groups groups = store.connect()) {
      withMover(
          groups,
          mover -> {
            if (!mover.resume()) {
              say("No move is unfinished.");
            }
          });
    }
  }

  @Command(
      name = "cancel",
      description = {
        "End all moves after the slices that are in transit.",
        "What has moved stays with its new owner."
      },
      mixinStandardHelpOptions = true)
  void cancel(@Mixin StoreArgument store) throws IOException {
    try (Groups groups = store.connect()) {
      withMover(groups, mover -> say(mover.cancel() ? "Cancelled." : "No move is unfinished."));
    }
  }

  @Command(
      name = "reconcile",
      description = {
        "Agree on the owner of each key after groups were restored from backups.",
        "All groups must run. The command needs the folder 'manager' of each. It deletes the last"
            + " copy of a key only with --give-up or --keep."
      },
      mixinStandardHelpOptions = true)
  void reconcile(
      @Mixin StoreArgument store,
      @Option(names = "--apply", description = "Make the changes, which delete outdated copies.")
          boolean apply,
      @Option(
              names = "--take-over",
              description =
                  "Give a new owner to the keys of groups that are not in the store's file. Their data is given up.")
          boolean takeOver,
      @Option(
              names = "--give-up",
              description =
                  "Serve the ranges whose newest data is lost: from an older copy if a group has one, or else empty.")
          boolean giveUp,
      @Option(
              names = "--keep",
              paramLabel = "NAME",
              description =
                  "Where copies of a range have diverged, keep this group's and delete the others. May be repeated, in order of preference.")
          @Nullable List<String> keep)
      throws IOException {
    Setup.Consent consent =
        new Setup.Consent(
            takeOver, giveUp, keep == null ? List.of() : keep.stream().map(this::name).toList());
    Map<String, List<ManagerKey>> keys = StoreArgument.prepare(StoreFolder.open(store.folder()));
    try (Groups groups = store.connect()) {
      Setup.Outcome outcome = new Setup(groups, keys).reconcile(apply, consent);
      outcome.changes().forEach(this::say);
      outcome.lost().forEach(this::say);
      if (apply) {
        withMover(groups, Mover::resume);
      }
      if (outcome.changes().isEmpty() && outcome.lost().isEmpty()) {
        say("The groups agree on the owner of every key.");
      } else if (!apply) {
        throw new CommandFailure(
            outcome.changes().isEmpty()
                ? "Some keys are not served"
                : "Nothing was changed; add --apply");
      }
    }
  }
}
