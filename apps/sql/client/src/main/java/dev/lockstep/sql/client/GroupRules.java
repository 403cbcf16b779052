package dev.lockstep.sql.client;

import dev.lockstep.api.Need;
import dev.lockstep.sql.message.Ability;
import dev.lockstep.sql.message.SessionMessage;
import dev.lockstep.sql.message.SqlCommand;
import dev.lockstep.sql.message.SqlReply;
import dev.lockstep.sql.message.SqlStep;
import dev.lockstep.sql.message.SqlVoucher;
import java.nio.ByteBuffer;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds out which version of the SQL rules the group follows, and switches it to the latest once
 * all replicas can, if this client has the right {@code define}. Safe for any number of threads.
 */
@NullMarked
final class GroupRules {
  private static final Logger LOG = LoggerFactory.getLogger(GroupRules.class);

  /** How long replicas are waited for once all but f have answered. */
  private static final long STRAGGLERS_NANOS = TimeUnit.SECONDS.toNanos(2);

  private static final long ASK_AGAIN_NANOS = TimeUnit.SECONDS.toNanos(30);
  private static final int LATEST = Ability.LATEST_VERSION;
  private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

  private final ReplicatedSqlClient client;
  private final Executor background;

  private final AtomicLong askedNanos = new AtomicLong();

  /** 0 until the group has said it. */
  private volatile int version;

  GroupRules(ReplicatedSqlClient client, Executor background) {
    this.client = client;
    this.background = background;
  }

  /**
   * Whether it has {@link Ability#RECORDED_ROWS}. Asks the group the first time; before the latest
   * version asks again now and then, without waiting.
   */
  boolean recordsRows(long deadline) throws SQLException {
    long asked = askedNanos.get();
    if (version == 0) {
      askFirst(deadline);
    } else if (version < LATEST
        && System.nanoTime() - asked > ASK_AGAIN_NANOS
        && askedNanos.compareAndSet(asked, System.nanoTime())) {
      background.execute(this::askAgain);
    }
    return Ability.RECORDED_ROWS.isIn(version, false);
  }

  /** As far as the group has said. */
  int version() {
    return version;
  }

  private synchronized void askFirst(long deadline) throws SQLException {
    if (version == 0) {
      askedNanos.set(System.nanoTime());
      version = ask(deadline);
      if (version < LATEST) {
        LOG.warn(
            "the database follows version {} of the SQL rules until all its replicas are upgraded and running, and a client with the right define uses it",
            version);
      }
    }
  }

  private void askAgain() {
    try {
      version = ask(System.nanoTime() + ASK_AGAIN_NANOS);
    } catch (SQLException e) {
      LOG.debug("the group does not say which SQL rules it follows", e);
    }
  }

  private int ask(long deadline) throws SQLException {
    if (isDone(client.group().ask(new SqlCommand.UpgradeTo6(Map.of())), deadline)) {
      return 6;
    }
    int earlier = askUpTo5(deadline);
    return earlier == 5
            && upgrades(SqlVoucher.UPGRADE_TO_6_ATTEMPT, SqlCommand.UpgradeTo6::new, deadline)
        ? 6
        : earlier;
  }

  private int askUpTo5(long deadline) throws SQLException {
    if (isDone(client.group().ask(new SqlCommand.UpgradeTo5(Map.of())), deadline)) {
      return 5;
    }
    int earlier = askUpTo4(deadline);
    return earlier == 4
            && upgrades(SqlVoucher.UPGRADE_TO_5_ATTEMPT, SqlCommand.UpgradeTo5::new, deadline)
        ? 5
        : earlier;
  }

  private int askUpTo4(long deadline) throws SQLException {
    if (isDone(
        client.group().ask(new SqlCommand.UpgradeTo4(SqlVoucher.abstention(), Map.of())),
        deadline)) {
      return 4;
    }
    int earlier = askUpTo3(deadline);
    if (earlier < 3) {
      return earlier;
    }
    Map<ByteBuffer, Map<Integer, byte[]>> byLocale = new HashMap<>();
    vouchers(SqlVoucher.UPGRADE_TO_4_ATTEMPT, deadline)
        .forEach(
            (replica, voucher) ->
                byLocale
                    .computeIfAbsent(ByteBuffer.wrap(voucher.digest()), any -> new HashMap<>())
                    .put(replica, voucher.signature()));
    if (byLocale.size() > 1) {
      LOG.warn(
          "the databases of these replicas have different locales: {}",
          byLocale.values().stream().map(Map::keySet).toList());
    }
    for (Map.Entry<ByteBuffer, Map<Integer, byte[]>> each : byLocale.entrySet()) {
      byte[] locale = new byte[each.getKey().remaining()];
      each.getKey().get(0, locale);
      if (upgrades(
          each.getValue(), signatures -> new SqlCommand.UpgradeTo4(locale, signatures), deadline)) {
        return 4;
      }
    }
    return 3;
  }

  private int askUpTo3(long deadline) throws SQLException {
    if (isDone(client.group().ask(new SqlCommand.UpgradeTo3(Map.of())), deadline)) {
      return 3;
    }
    if (!isDone(client.group().ask(new SqlCommand.Rules()), deadline)
        && !upgrades(SqlVoucher.UPGRADE_ATTEMPT, SqlCommand.Upgrade::new, deadline)) {
      return 1;
    }
    return upgrades(SqlVoucher.UPGRADE_TO_3_ATTEMPT, SqlCommand.UpgradeTo3::new, deadline) ? 3 : 2;
  }

  private boolean upgrades(
      int attempt, Function<Map<Integer, byte[]>, SqlCommand> command, long deadline)
      throws SQLException {
    Map<Integer, byte[]> signatures = new HashMap<>();
    vouchers(attempt, deadline)
        .forEach((replica, voucher) -> signatures.put(replica, voucher.signature()));
    return upgrades(signatures, command, deadline);
  }

  private boolean upgrades(
      Map<Integer, byte[]> signatures,
      Function<Map<Integer, byte[]>, SqlCommand> command,
      long deadline)
      throws SQLException {
    return signatures.size() >= client.all().size() - client.faults()
        && isDone(client.group().order(command.apply(signatures)), deadline);
  }

  private boolean isDone(CompletableFuture<byte[]> call, long deadline) throws SQLException {
    try {
      return client.group().awaitAnswer(call, deadline) instanceof SqlReply.Done;
    } catch (SQLException e) {
      if ("08P01".equals(e.getSQLState())) {
        return false;
      }
      throw e;
    }
  }

  /**
   * A replica of an older release ignores the request for its signature. So a step follows that
   * every replica answers, and whose answer comes after the signature, if there is one. If such a
   * replica has answered, none are returned for version 3: a new database would leave it behind.
   */
  private Map<Integer, SessionMessage.Voucher> vouchers(int attempt, long deadline)
      throws SQLException {
    if (!Stream.of(SqlCommand.DEFINE, Need.WRITE, Need.READ).allMatch(client::allows)) {
      return Map.of();
    }
    long id = client.newTransactionId();
    Probe probe = new Probe(id, attempt);
    client.links().listen(id, probe);
    try {
      client.group().awaitAnswer(client.group().ask(new SqlCommand.BeginRead(id, "")), deadline);
      client.all().forEach(probe::onConnected);
      long until = deadline;
      while (probe.heard.size() < client.all().size() && System.nanoTime() - until < 0) {
        if (probe.heard.size() >= client.all().size() - client.faults()) {
          until = Math.min(until, System.nanoTime() + STRAGGLERS_NANOS);
        }
        LockSupport.parkNanos(PAUSE_NANOS);
      }
      return attempt == SqlVoucher.UPGRADE_ATTEMPT
              || probe.signatures.keySet().containsAll(probe.heard)
          ? Map.copyOf(probe.signatures)
          : Map.of();
    } finally {
      client.links().forget(id);
      client.links().send(client.all(), new SessionMessage.End(id));
    }
  }

  private final class Probe implements SessionLinks.Listener {
    private final Map<Integer, SessionMessage.Voucher> signatures = new ConcurrentHashMap<>();
    private final Set<Integer> heard = ConcurrentHashMap.newKeySet();
    private final long id;
    private final int attempt;

    Probe(long id, int attempt) {
      this.id = id;
      this.attempt = attempt;
    }

    @Override
    public void onVoucher(int replica, SessionMessage.Voucher voucher) {
      signatures.put(replica, voucher);
      heard.add(replica);
    }

    @Override
    public void onAnswer(int replica, SessionMessage.Answer answer) {
      heard.add(replica);
    }

    @Override
    public void onConnected(int replica) {
      client
          .links()
          .send(
              List.of(replica),
              List.of(
                  new SessionMessage.Vouch(id, attempt, 0),
                  new SessionMessage.Operation(id, 0, 0, true, new SqlStep.UseSchema(""))));
    }

    @Override
    public void onDisconnected(int replica) {
      // It is asked again when it connects.
    }
  }
}
