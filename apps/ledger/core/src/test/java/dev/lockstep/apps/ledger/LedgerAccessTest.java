package dev.lockstep.apps.ledger;

import static dev.lockstep.api.CallKind.ATTESTATION;
import static dev.lockstep.api.CallKind.DIRECT;
import static dev.lockstep.api.CallKind.ORDERED;
import static dev.lockstep.api.CallKind.UNORDERED;
import static dev.lockstep.apps.ledger.Tally.bytes;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.lockstep.api.AccessControlled;
import dev.lockstep.api.CallKind;
import dev.lockstep.api.MessageContext;
import dev.lockstep.api.Need;
import dev.lockstep.client.ServiceProxy;
import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.view.Access;
import dev.lockstep.testkit.AccessTable;
import dev.lockstep.testkit.LocalCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A ledger under an access policy. */
@Timeout(300)
class LedgerAccessTest {
  @TempDir Path folder;

  /** Tells a caller who it is, if it asks. */
  private static final class Mindful extends Tally {
    @Override
    public byte[] executeOrdered(byte[] command, MessageContext context) {
      String known = context.permissionsOrNull() == null ? "no policy" : "a policy";
      return bytes(
          command.length == 0
              ? known
              : known + context.enrolment() + context.allows(Need.all("deploy")));
    }
  }

  /** Its commands need no right, like those that the managers approve. */
  private static final class Free extends Tally implements AccessControlled {
    @Override
    public List<Need> needs(byte[] command, CallKind kind) {
      return List.of();
    }
  }

  @Test
  void aClientThatOnlyReadsMakesNoEntry() {
    try (LocalCluster<Ledger> cluster = start(Free::new)) {
      AccessTable<Operation> table =
          new AccessTable<>(cluster, new LedgerClient(cluster.client())::size);
      table.check(Operation.CALL, ORDERED, bytes("a"), "writer");
      table.check(Operation.CALL, ORDERED, Operation.CALL.with(bytes("a")), "writer");
      table.check(Operation.CALL, UNORDERED, bytes("a"), "writer", "reader", "monitor");
      assertThat(cluster.enrol("boss", "owner").invokeOrdered(bytes("a"))).isNotEmpty();
    }
  }

  private LocalCluster<Ledger> start(Supplier<Tally> service) {
    return LocalCluster.<Ledger>hosting(1, 0, host -> Ledger.around(host, service.get()))
        .managed()
        .parameter(Ledger.AUDITORS, "all")
        .onDisk(folder.resolve("data"))
        .start();
  }

  @Test
  void eachRoleMayDoOnlyItsOwn() {
    try (LocalCluster<Ledger> cluster = start(Tally::new)) {
      LedgerClient admin = new LedgerClient(cluster.client());
      Ledgers.growTo(admin, Tile.WIDTH + 1);
      AccessTable<Operation> table =
          new AccessTable<>(
              cluster, () -> List.of(admin.size(), new Bytes(admin.invokeUnordered(bytes("?")))));
      String[] readers = {"writer", "reader"};
      String[] all = {"writer", "reader", "monitor"};
      table.check(Operation.CALL, ORDERED, bytes("a"), "writer");
      table.check(Operation.CALL, ORDERED, Operation.CALL.with(bytes("a")), "writer");
      table.check(Operation.CALL, UNORDERED, Operation.CALL.with(bytes("a")), readers);
      table.check(Operation.APPEND, ORDERED, Operation.APPEND.with(new byte[32]), "writer");
      table.check(Operation.SIZE, ORDERED, Operation.SIZE.withNumbers(), all);
      table.check(Operation.HEAD, ATTESTATION, Operation.HEAD.withNumbers(1), readers);
      table.check(Operation.TILE, DIRECT, Operation.TILE.withNumbers(0, 0), readers);
      table.check(Operation.FRONTIER, DIRECT, Operation.FRONTIER.withNumbers(1), readers);
      table.check(Operation.OPENINGS, DIRECT, Operation.OPENINGS.withNumbers(0), readers);
      table.check(Operation.COMMANDS, DIRECT, Operation.COMMANDS.withNumbers(0, 1));
      table.check(Operation.COMPLETE, DIRECT, Operation.COMPLETE.withNumbers(1), all);
      table.check(Operation.QUOTA, UNORDERED, Operation.QUOTA.withNumbers(), all);
      table.check(Operation.SET_QUOTA, ORDERED, Operation.SET_QUOTA.withNumbers(1, 1), all);
      table.check(Operation.AUDITORS, ORDERED, Operation.AUDITORS.withNumbers());
      table.check(Operation.SET_AUDITORS, ORDERED, Operation.SET_AUDITORS.withNumbers(), all);
      table.check(Operation.NAMED_CALL, ORDERED, Operation.NAMED_CALL.with(bytes("a")), "writer");
      table.check(Operation.OWN_COMMAND, DIRECT, Operation.OWN_COMMAND.withNumbers(0), readers);
      table.requireAll(List.of(Operation.values()));

      // Sent in another way, these bytes reach the service.
      table.check(Operation.COMPLETE, ORDERED, Operation.COMPLETE.withNumbers(1), "writer");
      table.check(Operation.SET_QUOTA, UNORDERED, Operation.SET_QUOTA.withNumbers(), readers);
      assertThatThrownBy(() ->
              new LedgerAuditors(1, true, new TreeSet<>()).submit(cluster.client(), new byte[0]))
          .hasMessageContaining("lockstep grant");
    }
  }

  @Test
  void anAuditRepeatsCallsThatAskedWhoTheirCallerIs() throws IOException {
    try (LocalCluster<Ledger> cluster = start(Mindful::new)) {
      LedgerClient admin = new LedgerClient(cluster.client());
      ServiceProxy bob = cluster.enrol("bob", Access.WRITER);
      assertThat(
              new String(
                  new LedgerClient(bob).onBehalfOf("carol").invokeOrdered(bytes("who")), UTF_8))
          .contains("bob", "writer", "carol", "false");
      IntStream.range(0, 20)
          .mapToObj(i -> admin.callAsync(new byte[i % 2]))
          .toList()
          .forEach(CompletableFuture::join);
      assertThat(admin.entry(1).kind()).isEqualTo(Entry.Kind.ENROLMENT);
      assertThat(Enrolments.decode(admin.command(admin.entry(1)).orElseThrow()).name())
          .isEqualTo("bob");

      Path mirror = folder.resolve("mirror");
      new Mirror(admin, mirror, List.of()).update(true, done -> {});
      assertThat(Audit.run(mirror, cluster.client().trust(), new Mindful(), done -> {}).size())
          .isEqualTo(21 + 11);
    }
  }
}
