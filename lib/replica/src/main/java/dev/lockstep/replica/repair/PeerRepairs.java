package dev.lockstep.replica.repair;

import dev.lockstep.protocol.bytes.CodecLimits;
import dev.lockstep.protocol.bytes.DecodeException;
import dev.lockstep.protocol.bytes.Decoder;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.bytes.Encoder;
import dev.lockstep.protocol.ledger.CertificateCheck;
import dev.lockstep.protocol.ledger.ProvenViews;
import dev.lockstep.protocol.ledger.RepairRule;
import dev.lockstep.protocol.record.Record;
import dev.lockstep.protocol.record.RecordCodec;
import dev.lockstep.protocol.rules.VotingRule;
import dev.lockstep.protocol.view.View;
import dev.lockstep.replica.log.StorageDamage;
import dev.lockstep.storage.DamagedLog;
import dev.lockstep.storage.DecisionSource;
import dev.lockstep.storage.Environment;
import dev.lockstep.storage.PieceSource;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Fetches what a replica's disk has lost from any peer, and trusts none of them (RULES 50). Calls
 * block.
 */
@NullMarked
final class PeerRepairs implements PieceSource, DecisionSource {
  private static final Logger LOG = LoggerFactory.getLogger(PeerRepairs.class);

  /** How long a start waits for members that are not in reach, if it has another way. */
  private static final Duration GRACE = Duration.ofSeconds(5);

  /**
   * How long it waits after all members have answered in vain. They may be repairing themselves.
   */
  private static final Duration PATIENCE = Duration.ofSeconds(45);

  /** How long it waits at most. */
  private static final Duration LIMIT = Duration.ofMinutes(10);

  private static final Duration NEWS = Duration.ofSeconds(10);
  private static final int RETRY_MILLIS = 250;

  /** The links to ask on. */
  interface Connection {
    StorageLinks open() throws IOException;

    /** How long ago a start has opened them; empty once the replica runs. */
    Optional<Duration> age();

    /** The instance that the replica's state has reached; empty while a start looks for one. */
    OptionalLong position();
  }

  private final int self;
  private final Environment environment;
  private final RepairRule rule;
  private final Connection connection;
  private final ProvenViews views;
  private final StorageDamage damage;
  private final Consumer<DamagedLog> onDamagedLog;
  private final BooleanSupplier hasStopped;

  /** How long each peer took last time, in nanoseconds. The quickest is asked first. */
  private final Map<Integer, Long> delays = new ConcurrentHashMap<>();

  private String logDamage = "";

  PeerRepairs(
      int self,
      Environment environment,
      RepairRule rule,
      Connection connection,
      ProvenViews views,
      StorageDamage damage,
      Consumer<DamagedLog> onDamagedLog,
      BooleanSupplier hasStopped) {
    this.self = self;
    this.environment = environment;
    this.rule = rule;
    this.connection = connection;
    this.views = views;
    this.damage = damage;
    this.onDamagedLog = onDamagedLog;
    this.hasStopped = hasStopped;
  }

  @Override
  public void onDamage(Path file, BooleanSupplier persists) {
    damage.onPiece(file, persists);
  }

  @Override
  public void onDamage(String what, DamagedLog log) {
    logDamage = what;
    damage.onFound(what);
    onDamagedLog.accept(log);
  }

  @Override
  public byte @Nullable [] fetch(Digest digest) throws IOException {
    return piece(digest, 0).briefly().orElse(null);
  }

  @Override
  public List<Record.Decided> fetch(long from, long to, boolean isNeeded) throws IOException {
    Search<List<Record.Decided>> search =
        new Search<>(
            StorageFrame.Kind.DECISIONS,
            from,
            new Encoder().i64(to),
            answer -> decisions(answer, from, to, views));
    return (isNeeded
            ? search.patiently("the decision of instance " + from + " (" + logDamage + ")")
            : search.briefly())
        .orElse(List.of());
  }

  @Override
  public byte @Nullable [] await(Path file, @Nullable Digest digest, long instance)
      throws IOException {
    return piece(digest == null ? Digest.ZERO : digest, instance)
        .patiently(file.toString())
        .orElse(null);
  }

  @Override
  public byte @Nullable [] fetchFromAll(Digest digest) throws IOException {
    OptionalLong position = connection.position();
    // A start goes on to mend the checkpoint, and waits there if it has no other way.
    return position.isEmpty()
        ? fetch(digest)
        : piece(digest, Math.max(1, position.getAsLong())).unlessPassed().orElse(null);
  }

  private Search<byte[]> piece(Digest digest, long instance) {
    return new Search<>(
        StorageFrame.Kind.PIECE,
        instance,
        new Encoder().digest(digest),
        answer ->
            Optional.of(answer.payload())
                .filter(bytes ->
                    bytes.length <= CodecLimits.PIECE_BYTES && rule.isPiece(digest, bytes)));
  }

  /** The valid ones with which an answer begins. */
  private Optional<List<Record.Decided>> decisions(
      StorageFrame answer, long from, long to, ProvenViews views) {
    CertificateCheck certificates =
        new CertificateCheck(views.domains(), views, VotingRule.STANDARD, views.verifier());
    List<Record.Decided> valid = new ArrayList<>();
    Decoder in = answer.fields();
    try {
      while (in.remaining() > 0
          && valid.size() < StorageServer.MAX_DECISIONS
          && from + valid.size() <= to
          && RecordCodec.get(in, views.first().codecLimits()) instanceof Record.Decided decided
          && rule.isDecision(from + valid.size(), decided, certificates::isValid)) {
        valid.add(decided);
      }
    } catch (DecodeException e) {
      return Optional.empty();
    }
    return valid.isEmpty() ? Optional.empty() : Optional.of(valid);
  }

  /** One question, put to all peers again and again. */
  private final class Search<T> {
    private final StorageFrame.Kind kind;
    private final long instance;
    private final byte[] payload;
    private final Function<StorageFrame, Optional<T>> verified;
    private final long began = environment.nanoTime();

    /** What each peer had delivered when it last answered in vain. It may have given up since. */
    private final Map<Integer, Long> lacking = new HashMap<>();

    Search(
        StorageFrame.Kind kind,
        long instance,
        Encoder payload,
        Function<StorageFrame, Optional<T>> verified) {
      this.kind = kind;
      this.instance = instance;
      this.payload = payload.toByteArray();
      this.verified = verified;
    }

    Optional<T> briefly() throws IOException {
      return untilAllAnswer(this::hasJustBegun);
    }

    /** Waits for absent members only while those in reach have no state to give instead. */
    Optional<T> unlessPassed() throws IOException {
      return untilAllAnswer(() ->
          hasJustBegun()
              || (!hasGroupPassed() && environment.nanoTime() - began < PATIENCE.toNanos()));
    }

    private boolean hasJustBegun() {
      return connection.age().filter(age -> age.compareTo(GRACE) < 0).isPresent();
    }

    private Optional<T> untilAllAnswer(BooleanSupplier hasTime) throws IOException {
      Optional<T> found = round();
      while (found.isEmpty() && !unheard().isEmpty() && hasTime.getAsBoolean()) {
        rest();
        found = round();
      }
      return found;
    }

    /**
     * Empty once a correct replica has gone past the instance without it, so that a transfer can
     * replace it.
     */
    Optional<T> patiently(String what) throws IOException {
      Duration told = Duration.ZERO;
      Duration allHeard = Duration.ZERO;
      Duration passed = Duration.ZERO;
      Optional<T> found = round();
      for (; found.isEmpty(); found = round()) {
        Duration waited = Duration.ofNanos(environment.nanoTime() - began);
        List<Integer> unheard = unheard();
        allHeard = unheard.isEmpty() ? allHeard : waited;
        passed = hasGroupPassed() ? passed : waited;
        if (waited.minus(passed).compareTo(GRACE) > 0) {
          LOG.warn("replica {}: no peer has {} any more; it fetches a newer state", self, what);
          break;
        } else if (unheard.isEmpty()
            && (lacking.isEmpty() || waited.minus(allHeard).compareTo(PATIENCE) > 0)) {
          throw new IOException(
              "no replica has a good copy of "
                  + what
                  + "; put that file back, or restore a backup (lockstep restore --help)");
        } else if (waited.compareTo(LIMIT) > 0) {
          throw new IOException(
              "no replica in reach has a good copy of "
                  + what
                  + "; start replicas "
                  + unheard
                  + " too");
        } else if (waited.minus(told).compareTo(NEWS) > 0) {
          told = waited;
          LOG.warn(
              "replica {}: waits for a good copy of {}; not in reach: {}", self, what, unheard);
        }
        rest();
      }
      return found;
    }

    private Optional<T> round() throws IOException {
      StorageLinks links = connection.open();
      Map<Integer, Long> known = Map.copyOf(delays);
      for (int peer :
          links.connected().stream()
              .sorted(Comparator.comparing(each -> known.getOrDefault(each, 0L)))
              .toList()) {
        long asked = environment.nanoTime();
        CompletableFuture<StorageFrame> question = links.ask(peer, kind, instance, payload);
        environment.join(question);
        Optional<StorageFrame> answer =
            Optional.ofNullable(question.exceptionally(failure -> null).getNow(null));
        delays.put(peer, environment.nanoTime() - asked);
        Optional<T> found = answer.flatMap(verified);
        if (found.isPresent()) {
          return found;
        }
        answer.ifPresent(frame -> lacking.put(peer, frame.instance()));
      }
      return Optional.empty();
    }

    private List<Integer> unheard() throws IOException {
      return connection.open().view().members().stream()
          .map(View.Member::replica)
          .filter(id -> id != self && !lacking.containsKey(id))
          .toList();
    }

    private boolean hasGroupPassed() {
      return views.quorums(Long.MAX_VALUE).reachedByOneCorrect(id -> lacking.getOrDefault(id, 0L))
          >= instance;
    }

    private void rest() throws IOException {
      environment.sleep(RETRY_MILLIS);
      if (hasStopped.getAsBoolean() || Thread.currentThread().isInterrupted()) {
        throw new InterruptedIOException("it was stopped during a repair");
      }
    }
  }
}
