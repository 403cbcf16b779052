package dev.lockstep.cli;

import dev.lockstep.cli.fixtures.TestGroup;
import dev.lockstep.client.ServiceProxy;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The commands with which {@link ConformanceTest} founds and uses the group {@code @g} of one
 * application. A write is a number. This base serves any application that has an {@code init}: it
 * sends empty commands.
 */
class Usage {
  static final int OWNERS = 7;

  final String name;
  final String init;
  TestGroup group;

  /** So many founders have left. The members have the next ids. */
  int replaced;

  Usage(String name, String init) {
    this.name = name;
    this.init = init;
  }

  /** One for each registered application that has groups. */
  static Stream<Usage> all() {
    Map<String, Usage> all = new TreeMap<>();
    GrammarTest.commands()
        .filter(each -> each.name().equals("init") && each.parent().parent() != null)
        .forEach(each ->
            all.put(each.parent().name(), new Usage(each.parent().name(), GrammarTest.line(each))));
    Usages.known().forEach(each -> all.put(each.name, each));
    return all.values().stream();
  }

  /** Makes an owner's keys, and returns the public file. */
  String keygen(int id) throws IOException {
    group.ok(
        "replica-keygen @g %d --host 127.0.0.1 --base-port %d"
            .formatted(id, group.basePort() + 10 * id));
    return "@g/replica-" + id + "/public.yaml";
  }

  final String owners() throws IOException {
    List<String> files = new ArrayList<>();
    for (int id = 0; id < OWNERS; id++) {
      files.add(keygen(id));
    }
    return String.join(",", files);
  }

  void found() throws IOException {
    group.ok(init + " @g --managers members --join " + owners());
  }

  /** What {@code up} and {@code replica} need at the first start. */
  String options() {
    return "";
  }

  /** Called once, when the group runs. */
  void prepare() throws Exception {}

  /** Returns when the write is acknowledged, and throws if it is not. */
  void write(String client, int number) throws Exception {
    try (ServiceProxy proxy = connect(client)) {
      proxy.invokeOrdered(new byte[0]);
    }
  }

  /** What the group holds. It must be the same after a restore. */
  Object state(int writes) throws Exception {
    try (ServiceProxy proxy = connect("g")) {
      return HexFormat.of().formatHex(proxy.invokeUnordered(new byte[0]));
    }
  }

  /** The state after these writes, if that is known. */
  Optional<Object> expected(int writes) {
    return Optional.empty();
  }

  /** All kinds of ordinary calls, of which the last is a write. Throws if one is refused. */
  void use(String client, int number) throws Exception {
    write(client, number);
  }

  /** Sets a quota that leaves no room, or a large one. Returns false if there is no quota. */
  boolean limit(boolean isTight, int writes) throws Exception {
    return false;
  }

  final boolean limit(String command, boolean isTight) {
    group.ok(command + (isTight ? " @g 1B" : " @g 64MiB"));
    return true;
  }

  /** The first client would leave with its founder, so this owner certifies it. */
  void outlive(int owner) {
    group.ok("client-cert @g client --renew --organisation owner-" + owner);
  }

  /** Replaces a founder by a new owner. */
  void replace(int founder) throws Exception {
    String command =
        "view replace @g " + founder + " --timeout 180 --public " + keygen(OWNERS + founder);
    String file = " @proposal-" + founder;
    group.ok(command + " --propose" + file);
    group.approve("@g", file);
    group.ok("view submit @g" + file);
    group.ok("up @g --timeout 180" + options());
    group.ok(command);
  }

  /** The command that a restored group waits for, without its arguments; empty if there is none. */
  String resumption() {
    return "";
  }

  /** Called before the group is lost, after its backup. */
  void keepCopy() throws Exception {}

  /** Returns whether the writes after the backup have come back. */
  boolean resume() throws Exception {
    return false;
  }

  final ServiceProxy connect(String client) throws IOException {
    return ClientFolders.connect(ClientFolders.open(group.path(client)), Duration.ofSeconds(60));
  }

  @Override
  public String toString() {
    return name;
  }

  /** An application whose state is the number of writes that it holds. */
  abstract static class Counted extends Usage {
    Counted(String name, String init) {
      super(name, init);
    }

    @Override
    final Optional<Object> expected(int writes) {
      return Optional.of(writes);
    }
  }
}
