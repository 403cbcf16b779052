package dev.lockstep.sql.server.checkpoint;

import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.sql.message.Certificate;
import dev.lockstep.sql.message.Endorsement;
import dev.lockstep.sql.message.SessionMessage;
import dev.lockstep.sql.message.SqlCommand;
import dev.lockstep.sql.message.SqlDigest;
import dev.lockstep.sql.message.SqlReply;
import dev.lockstep.sql.server.engine.EngineTransaction;
import dev.lockstep.sql.server.engine.TableInfo;
import dev.lockstep.sql.server.state.DatabaseBroken;
import dev.lockstep.sql.server.state.FewThreads;
import dev.lockstep.sql.server.state.Members;
import dev.lockstep.sql.server.state.Monitors;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compares the databases of the replicas: each digests its own as it was at one position of the
 * order, and signs the result. f+1 equal ones prove what it should be.
 */
public final class Verification implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Verification.class);
  public static final SqlReply NO_COMMON_LOCALE =
      SqlReply.Failed.of("22023", "too few replicas have signed this locale");

  private static final int KEPT = 8;

  /** Digests that may be asked for and not be done, by all clients and by one. */
  private static final int READERS_MAX = 8;

  private static final int READERS_PER_CLIENT_MAX = 2;

  /** Signs for this replica. */
  public interface Signer {
    byte[] sign(byte[] statement);
  }

  /** Checks the signatures of others. */
  public interface Checker {
    /** For a founder of the group. */
    boolean isValid(int replica, byte[] statement, byte[] signature);

    /** For a replica that has joined with this key. */
    default boolean isValid(Bytes key, byte[] statement, byte[] signature) {
      return false;
    }
  }

  /**
   * What a proof says.
   *
   * @param proved whether it is one
   * @param diverged whether this replica's database is not what was proved
   * @param message for the operator, if it is not
   */
  public record Judgement(boolean proved, boolean diverged, String message) {}

  private final int self;
  private final int faults;
  private final LongFunction<byte[]> clusterAt;
  private final byte[] cluster;
  private final Signer signer;
  private final Checker checker;
  private final ExecutorService thread;
  private final Map<Long, String> reports = new LinkedHashMap<>();
  private volatile BiConsumer<UUID, SessionMessage.Digest> send = (client, digest) -> {};
  private volatile Thread.UncaughtExceptionHandler onError =
      Thread.currentThread().getThreadGroup();
  private final Map<UUID, Integer> reading = new HashMap<>();
  private final Fingerprints fingerprints = new Fingerprints();

  /**
   * @param self number of this replica
   * @param faults replicas that may fail, f
   * @param cluster digest of the cluster
   */
  public Verification(int self, int faults, byte[] cluster, Signer signer, Checker checker) {
    this(self, faults, constant(cluster.clone()), signer, checker);
  }

  private static LongFunction<byte[]> constant(byte[] cluster) {
    return instance -> cluster;
  }

  /**
   * @param clusterAt the group's name at an instance. A restore changes it, and the restored log
   *     holds signatures under the earlier name
   */
  public Verification(
      int self, int faults, LongFunction<byte[]> clusterAt, Signer signer, Checker checker) {
    this.clusterAt = clusterAt;
    this.self = self;
    this.faults = faults;
    cluster = clusterAt.apply(Long.MAX_VALUE);
    this.signer = signer;
    this.checker = checker;
    thread =
        Executors.newSingleThreadExecutor(
            FewThreads.daemons(
                () -> "lockstep-" + self + "-sql-verify",
                (dead, e) -> onError.uncaughtException(dead, e)));
  }

  public int faults() {
    return faults;
  }

  public Fingerprints fingerprints() {
    return fingerprints;
  }

  /** Where digests go, to the client that asked for them. */
  public void sendTo(BiConsumer<UUID, SessionMessage.Digest> sender) {
    send = sender;
  }

  /** Who hears of an unexpected error of its thread. */
  public void reportTo(Thread.UncaughtExceptionHandler handler) {
    onError = handler;
  }

  /** Whether a client may have the database digested; not if much waits for it. */
  public synchronized boolean hasRoom(UUID client) {
    int all = reading.values().stream().mapToInt(Integer::intValue).sum();
    return all < READERS_MAX && reading.getOrDefault(client, 0) < READERS_PER_CLIENT_MAX;
  }

  /** Begins to digest what a transaction sees, and rolls it back then. */
  public void begin(
      long position,
      UUID client,
      EngineTransaction reader,
      List<TableInfo> tables,
      Consumer<DatabaseBroken> onBroken) {
    synchronized (this) {
      reading.merge(client, 1, Integer::sum);
    }
    thread.execute(() -> {
      try {
        digest(position, client, reader, tables);
      } catch (SQLException e) {
        onBroken.accept(new DatabaseBroken("the database cannot be read", e));
      } catch (IOException e) {
        LOG.warn(
            "replica {} gives no digest of its database: {}. Check the folder {}",
            self,
            e.getMessage(),
            System.getProperty("java.io.tmpdir"));
      } finally {
        reader.rollback();
        synchronized (this) {
          reading.computeIfPresent(client, (key, count) -> count == 1 ? null : count - 1);
          notifyAll();
        }
      }
    });
  }

  private void digest(long position, UUID client, EngineTransaction reader, List<TableInfo> tables)
      throws IOException, SQLException {
    String report = Dump.report(reader, tables);
    synchronized (this) {
      reports.put(position, report);
      while (reports.size() > KEPT) {
        reports.remove(reports.keySet().iterator().next());
      }
    }
    fingerprints.onVerified(position, ByteBuffer.wrap(digestOf(report)).getLong());
    byte[] signature = signer.sign(SqlDigest.statement(cluster, position, digestOf(report)));
    send.accept(client, new SessionMessage.Digest(position, report, signature));
  }

  private static byte[] digestOf(String report) {
    return Dump.sha256().digest(report.getBytes(StandardCharsets.UTF_8));
  }

  public synchronized boolean isReading() {
    return !reading.isEmpty();
  }

  /** Waits until no table is read. */
  public synchronized void awaitReaders() {
    Monitors.await(this, reading::isEmpty);
  }

  /** What follows from a proof. Whether it is one is the same on all replicas. */
  public Judgement judge(SqlCommand.Repair repair, Members members) {
    byte[] statement = SqlDigest.statement(cluster, repair.position(), digestOf(repair.report()));
    long valid = valid(statement, repair.signatures(), members);
    if (valid <= members.faults()) {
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

  /** Counts the signatures of members. */
  private long valid(byte[] statement, Map<Integer, byte[]> signatures, Members members) {
    return signatures.entrySet().stream()
        .limit(64)
        .filter(each -> {
          Bytes key = members.keys().get(each.getKey());
          return key != null
              && (key.length() == 0
                  ? checker.isValid(each.getKey(), statement, each.getValue())
                  : checker.isValid(key, statement, each.getValue()));
        })
        .count();
  }

  /** Says that a transaction's statements have had certain effects here. Any thread. */
  public Endorsement endorse(UUID client, long transaction, byte[] digest, long tenure) {
    return new Endorsement(
        tenure, signer.sign(Certificate.statement(cluster, client, transaction, digest, tenure)));
  }

  /** Whether f+1 members have endorsed a certificate, and nobody else. Any thread. */
  public boolean isCertified(UUID client, Certificate certificate, long instance, Members members) {
    return certificate.endorsements().size() == members.faults() + 1
        && falseEndorsers(client, certificate, instance, members).findAny().isEmpty();
  }

  public Stream<Integer> falseEndorsers(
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

  /** Says which locale this replica's database has. */
  public byte[] signLocale(byte[] digest) {
    return signer.sign(SqlCommand.RecordLocale.statement(cluster, digest));
  }

  /** Whether all members but f have a locale. */
  public boolean isCommon(SqlCommand.RecordLocale locale, Members members, long instance) {
    return valid(
            SqlCommand.RecordLocale.statement(clusterAt.apply(instance), locale.digest()),
            locale.signatures(),
            members)
        >= members.size() - members.faults();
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
