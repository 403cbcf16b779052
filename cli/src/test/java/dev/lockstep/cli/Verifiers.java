package dev.lockstep.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.cli.fixtures.Commands;
import dev.lockstep.cli.fixtures.TestGroup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The trust files, receipts and mirrors that others keep of a ledger in a generated sequence. */
final class Verifiers {
  /** A receipt of the notary for a transaction that consumed one state. */
  private record Spend(int transaction, String receipt) {}

  private final TestGroup group;
  private final Consortium owners;
  private final Workload workload;
  private final Random random;
  private final Map<Integer, List<Spend>> spends = new TreeMap<>();

  /** Counts the restores. Each generation has a trust file and a mirror. */
  private int generation;

  private int nextTransaction = 1_000_000;

  /** The writes that the mirror of this generation has; null if there is no mirror. */
  private Set<Integer> mirrored;

  Verifiers(TestGroup group, Consortium owners, Workload workload, Random random) {
    this.group = group;
    this.owners = owners;
    this.workload = workload;
    this.random = random;
  }

  private String trust() {
    return "@trust-" + generation;
  }

  /** Keeps the receipt of the first entry, and checks that a lapsed one can be renewed. */
  void checkReceipt() {
    owners.ok("trust @g " + trust() + " --offline");
    String receipt = "receipt-" + generation;
    String verify = "ledger verify --trust " + trust() + " @" + receipt;
    if (Files.exists(group.path(receipt))) {
      Commands.Output verified = owners.run(verify);
      if (verified.code() == 0) {
        return;
      }
      assertThat(verified.err()).contains("'lockstep ledger receipt DIR 0'");
      owners.ok(verify + viewOption(verified.err()));
    }
    owners.ok("ledger receipt @g 0 --force --out @" + receipt);
    owners.ok(verify);
  }

  private static String viewOption(String error) {
    assertThat(error).contains(" --view ");
    return error.replaceFirst("(?s).*( --view \\d+).*", "$1");
  }

  /** Tries to consume a state again, and returns whether the notary has signed that. */
  boolean spendAgain(int state) {
    int transaction = nextTransaction++;
    Commands.Output done =
        owners.run(
            "notary commit @g --receipt @spend-"
                + transaction
                + NotaryYearsTest.spend(transaction, state));
    if (done.code() != 0) {
      assertThat(done.err()).contains("is consumed");
      return false;
    }
    List<Spend> all =
        spends.computeIfAbsent(
            state, first -> new ArrayList<>(List.of(new Spend(first, "@spend-" + first))));
    all.add(new Spend(transaction, "@spend-" + transaction));
    for (int file = 0; file <= generation; file++) {
      String verify = "notary verify --trust @trust-" + file + " ";
      assertThat(all)
          .as("the spends of state %d that trust file %d accepts", state, file)
          .filteredOn(each ->
              group
                      .run(verify + each.receipt + NotaryYearsTest.spend(each.transaction, state))
                      .code()
                  == 0)
          .hasSizeLessThan(2);
    }
    return true;
  }

  /** The command with which the client, as an auditor or beside a replica, mirrors everything. */
  private String mirrorCommand() throws IOException {
    String home = owners.home(owners.members.first());
    if (!Files.exists(group.path(home + "/client"))) {
      group.copy("g/client", home + "/client");
    } else if (owners.hasOwners) {
      group.copy("g/client/certificate.pem", home + "/client/certificate.pem");
    }
    return "ledger mirror @" + home + " @mirror-" + generation + " --commands";
  }

  void mirror(Set<Integer> acknowledged) throws Exception {
    owners.awaitCaughtUp(owners.members.first());
    owners.ok(mirrorCommand());
    mirrored = Set.copyOf(acknowledged);
  }

  /** Deletes, cuts or changes a file of a mirror, and follows the advice of the audit. */
  void damageMirror(Set<Integer> acknowledged) throws Exception {
    mirror(acknowledged);
    owners.ok("trust @g " + trust() + " --offline");
    String audit =
        "ledger audit @mirror-" + generation + " --trust " + trust() + workload.service();
    List<Path> files;
    try (Stream<Path> all = Files.walk(group.path("mirror-" + generation))) {
      files =
          all.filter(file ->
                  Files.isRegularFile(file) && file.toString().matches(".*/(tile/.*|commands)"))
              .sorted()
              .toList();
    }
    // Older partial tiles are optional, so only a change of one counts as damage.
    Path file = files.get(random.nextInt(files.size()));
    byte[] bytes = Files.readAllBytes(file);
    bytes[random.nextInt(bytes.length)] ^= 1;
    Files.write(file, random.nextBoolean() ? bytes : Arrays.copyOf(bytes, bytes.length - 1));

    assertThat(owners.refused(audit)).contains("'lockstep ledger mirror --commands' repairs");
    assertThat(owners.ok(mirrorCommand())).contains("repaired");
    owners.ok(audit);
  }

  /**
   * Starts a new generation, and resumes a notary as its messages say.
   *
   * @return the writes after the backup that the group has again
   */
  Set<Integer> onRestored() {
    String source =
        mirrored == null ? "" : " --mirror @mirror-" + generation + " --trust " + trust();
    Set<Integer> taken = mirrored == null || workload != Workload.NOTARY ? Set.of() : mirrored;
    generation++;
    mirrored = null;
    owners.ok("trust @g " + trust() + " --offline");
    if (workload == Workload.NOTARY) {
      assertThat(owners.refused("notary commit @g" + NotaryYearsTest.spend(nextTransaction++, 0)))
          .contains("'lockstep notary resume'");
      String resume = "notary resume @g" + source;
      Commands.Output done = owners.carryOut(resume, owners.keys.keySet());
      for (int remedies = 0; done.code() != 0; remedies++) {
        assertThat(remedies).as(done.err()).isLessThan(2);
        resume += done.err().contains("--accept-loss") ? " --accept-loss" : viewOption(done.err());
        done = owners.carryOut(resume, owners.keys.keySet());
      }
      if (done.out().contains("'lockstep notary resume --mirror'")) {
        owners.ok(resume);
      }
    }
    return taken;
  }
}
