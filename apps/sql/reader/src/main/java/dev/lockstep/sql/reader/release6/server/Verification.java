package dev.lockstep.sql.reader.release6.server;

import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.sql.reader.release6.message.Certificate;
import dev.lockstep.sql.reader.release6.message.SqlCommand;
import dev.lockstep.sql.reader.release6.message.SqlDigest;
import dev.lockstep.sql.reader.release6.message.SqlVoucher;
import dev.lockstep.sql.server.checkpoint.Verification.Checker;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.LongFunction;
import java.util.stream.Stream;

/**
 * Compares the databases of the replicas: each digests its own as it was at one position of the
 * order, and signs the result. f+1 equal ones prove what it should be.
 */
public final class Verification implements AutoCloseable {

  /**
   * What a proof says.
   *
   * @param proved whether it is one
   * @param diverged whether this replica's database is not what was proved
   * @param message for the operator, if it is not
   */
  record Judgement(boolean proved, boolean diverged, String message) {}

  private final Checker checker;
  private final int self;
  private final int faults;
  private final LongFunction<byte[]> clusterAt;
  private final byte[] cluster;
  private final ExecutorService thread;
  private final Map<Long, String> reports = new LinkedHashMap<>();
  private final Map<UUID, Integer> reading = new HashMap<>();
  private final Fingerprints fingerprints = new Fingerprints();

  /**
   * @param clusterAt the group's name at an instance. A restore changes it, and the restored log
   *     holds signatures under the earlier name
   */
  Verification(int self, int faults, LongFunction<byte[]> clusterAt, Checker checker) {
    this.clusterAt = clusterAt;
    this.self = self;
    this.faults = faults;
    cluster = clusterAt.apply(Long.MAX_VALUE);

    this.checker = checker;
    thread =
        Executors.newSingleThreadExecutor(task -> {
          Thread made = new Thread(task, "lockstep-" + self + "-sql-verify");
          made.setDaemon(true);
          return made;
        });
  }

  int faults() {
    return faults;
  }

  Fingerprints fingerprints() {
    return fingerprints;
  }

  private static byte[] digestOf(String report) {
    return Dump.sha256().digest(report.getBytes(StandardCharsets.UTF_8));
  }

  /** Waits until no table is read. */
  synchronized void awaitReaders() {
    Monitors.await(this, reading::isEmpty);
  }

  /** What follows from a proof. Whether it is one is the same on all replicas. */
  Judgement judge(SqlCommand.Repair repair, Members membersOrNull) {
    byte[] statement = SqlDigest.statement(cluster, repair.position(), digestOf(repair.report()));
    long valid = valid(statement, repair.signatures(), membersOrNull);
    if (valid <= faults(membersOrNull)) {
      return new Judgement(false, false, "");
    }
    // The digest of this position may still be under way here.
    awaitReaders();
    String own;
    synchronized (this) {
      own = reports.get(repair.position());
    }
    if (own == null || own.equals(repair.report())) {
      return new Judgement(true, false, "");
    }
    return new Judgement(
        true,
        true,
        "the database of replica "
            + self
            + " is not the same as that of "
            + valid
            + " others, who agree: "
            + difference(own, repair.report())
            + ". Something has changed it that is not Lockstep, or it has lost something. It is"
            + " replaced by a copy of theirs; look for who has access to it");
  }

  private int faults(Members membersOrNull) {
    return membersOrNull == null ? faults : membersOrNull.faults();
  }

  /** Counts the signatures of members; null stands for the founders. */
  private long valid(byte[] statement, Map<Integer, byte[]> signatures, Members membersOrNull) {
    return signatures.entrySet().stream()
        .limit(64)
        .filter(each -> {
          Bytes key = membersOrNull == null ? Bytes.EMPTY : membersOrNull.keys().get(each.getKey());
          return key != null
              && (key.length() == 0
                  ? checker.isValid(each.getKey(), statement, each.getValue())
                  : checker.isValid(key, statement, each.getValue()));
        })
        .count();
  }

  /** Whether a correct replica vouches for the steps of a transaction that began there. */
  boolean isVouchedFor(
      UUID client, long position, SqlCommand.Commit commit, long instance, Members membersOrNull) {
    byte[] digest = SqlVoucher.digest(commit.transaction(), commit.claims());
    byte[] statement = SqlVoucher.statement(clusterAt.apply(instance), client, position, digest);
    return valid(statement, commit.vouchers(), membersOrNull) > faults(membersOrNull);
  }

  /** Whether f+1 members have endorsed a certificate, and nobody else. Any thread. */
  boolean isCertified(UUID client, Certificate certificate, long instance, Members members) {
    return certificate.endorsements().size() == members.faults() + 1
        && falseEndorsers(client, certificate, instance, members).findAny().isEmpty();
  }

  Stream<Integer> falseEndorsers(
      UUID client, Certificate certificate, long instance, Members members) {
    byte[] digest = certificate.digest();
    return certificate.endorsements().entrySet().stream()
        .limit(members.faults() + 1)
        .filter(each ->
            valid(
                    Certificate.statement(
                        clusterAt.apply(instance),
                        client,
                        certificate.transaction(),
                        digest,
                        each.getValue().tenure()),
                    Map.of(each.getKey(), each.getValue().signature()),
                    members)
                == 0)
        .map(Map.Entry::getKey);
  }

  /**
   * Whether a command is an upgrade that all members can follow. A new database does not wait for
   * those that are down.
   */
  boolean allowsUpgrade(SqlCommand command, Members members, boolean isNew, long instance) {
    byte[] name = clusterAt.apply(instance);
    long valid =
        command instanceof SqlCommand.Upgrade upgrade
            ? valid(SqlVoucher.upgrade(name), upgrade.signatures(), members)
            : command instanceof SqlCommand.UpgradeTo3 upgrade
                ? valid(SqlVoucher.upgradeTo3(name), upgrade.signatures(), members)
                : command instanceof SqlCommand.UpgradeTo4 upgrade
                    ? valid(
                        SqlVoucher.upgradeTo4(name, upgrade.locale()),
                        upgrade.signatures(),
                        members)
                    : command instanceof SqlCommand.UpgradeTo5 upgrade
                        ? valid(SqlVoucher.upgradeTo5(name), upgrade.signatures(), members)
                        : 0;
    return valid >= members.size() - (isNew ? members.faults() : 0);
  }

  private static String difference(String own, String others) {
    Map<String, String> mine = byTable(own);
    Map<String, String> theirs = byTable(others);
    List<String> differences = new ArrayList<>();
    theirs.forEach((table, digest) -> {
      String here = mine.get(table);
      if (here == null) {
        differences.add("table " + table + " is missing");
      } else if (!here.equals(digest)) {
        differences.add("table " + table + " differs");
      }
    });
    mine.keySet().stream()
        .filter(table -> !theirs.containsKey(table))
        .forEach(table -> differences.add("table " + table + " should not exist"));
    return String.join(", ", differences);
  }

  private static Map<String, String> byTable(String report) {
    Map<String, String> byTable = new LinkedHashMap<>();
    report
        .lines()
        .forEach(line -> {
          int tab = line.indexOf('\t');
          byTable.put(tab < 0 ? line : line.substring(0, tab), line.substring(tab + 1));
        });
    return byTable;
  }

  @Override
  public void close() {
    thread.shutdown();
  }
}
