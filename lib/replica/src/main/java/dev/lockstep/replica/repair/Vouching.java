package dev.lockstep.replica.repair;

import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.bytes.CodecLimits;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.crypto.Signer;
import dev.lockstep.protocol.crypto.Verifier;
import dev.lockstep.protocol.message.Statements;
import dev.lockstep.protocol.view.Domains;
import dev.lockstep.protocol.view.View;
import dev.lockstep.replica.runtime.CoreAccess;
import dev.lockstep.replica.runtime.ReplicaSetup;
import dev.lockstep.storage.BackupRequest.Answer;
import dev.lockstep.storage.BackupRequest.Stage;
import dev.lockstep.storage.Environment;
import dev.lockstep.storage.Vouchers;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/**
 * Gets more than f members to sign the hash of one of this replica's checkpoints, for a backup
 * (RULES 51). Their own checkpoints are at other instances, so it names one a little ahead, at
 * which all hash their states.
 */
@NullMarked
final class Vouching {
  private static final int ATTEMPTS = 5;
  private static final long POLL_MILLIS = 100;

  /**
   * For the group to order something, and for peers beyond three times what this replica's
   * checkpoint took.
   */
  private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(20);

  private final int self;
  private final Path data;
  private final Domains domains;
  private final Environment environment;
  private final Signer signer;
  private final Verifier verifier;
  private final CoreAccess core;
  private final StorageLinks links;
  private final Supplier<Optional<String>> obstacle;

  /** The obstacle is asked again and again, and ends the attempt with its reason. */
  Vouching(
      ReplicaSetup given,
      Environment environment,
      CoreAccess core,
      StorageLinks links,
      Supplier<Optional<String>> obstacle) {
    self = given.self();
    data = given.data().orElseThrow();
    domains = given.domains();
    signer = given.signer();
    verifier = given.verifier();
    this.environment = environment;
    this.core = core;
    this.links = links;
    this.obstacle = obstacle;
  }

  /** Blocks until the vouchers are stored, or cannot be had. */
  Answer run(long newestCheckpoint) {
    try {
      if (newestCheckpoint == 0
          || Vouchers.read(data)
              .filter(old -> old.instance() == newestCheckpoint)
              .filter(old -> Vouchers.suffice(old.signatures().keySet(), core.protocol().view()))
              .isPresent()) {
        return new Answer(Stage.VOUCHED, "");
      }
      Optional<Answer> answer =
          core.protocol().view().faults() == 0 && core.protocol().view().contains(self)
              ? new Attempt(newestCheckpoint).run()
              : Optional.empty();
      for (int attempt = 0; answer.isEmpty() && attempt < ATTEMPTS; attempt++) {
        answer = new Attempt(instanceAhead(attempt)).run();
      }
      return answer.orElse(
          new Answer(
              Stage.UNVOUCHED, "too few members gave the hash of their state; they may be busy"));
    } catch (IOException e) {
      return new Answer(Stage.UNVOUCHED, String.valueOf(e.getMessage()));
    }
  }

  private long instanceAhead(int attempt) throws IOException {
    long before = core.lastDelivered();
    rest();
    long pace = core.lastDelivered() - before;
    long began = environment.nanoTime();
    while (core.isTakingCheckpoint() && environment.nanoTime() - began < PATIENCE_NANOS) {
      rest();
    }
    if (links.connected().size() < core.protocol().view().faults()) {
      throw new IOException("too few members are in reach");
    }
    return core.lastDelivered() + ((4 * pace + 4) << attempt);
  }

  private void rest() throws IOException {
    environment.sleep(POLL_MILLIS);
    Optional<String> reason = obstacle.get();
    if (reason.isPresent()) {
      throw new IOException(reason.get());
    }
  }

  private final class Attempt {
    private final long instance;
    private final Map<Integer, CompletableFuture<StorageFrame>> asked = new HashMap<>();
    private final Map<Digest, SortedMap<Integer, Bytes>> signed = new HashMap<>();

    Attempt(long instance) {
      this.instance = instance;
    }

    /** Empty if another instance may do better. */
    Optional<Answer> run() throws IOException {
      long began = environment.nanoTime();
      links.connected().stream().filter(core.protocol().view()::contains).forEach(this::ask);
      rest();
      collect();
      int faults = core.protocol().view().faults();
      Optional<Digest> own = asked.size() + count() < faults ? Optional.empty() : ownHash();
      if (own.isEmpty()) {
        return Optional.empty();
      }
      View view = core.ask(replica -> replica.inspect().viewAt(instance));
      signed
          .computeIfAbsent(own.get(), any -> new TreeMap<>())
          .put(self, signer.sign(statement(own.get())));
      long deadline =
          environment.nanoTime() + PATIENCE_NANOS + 3 * (environment.nanoTime() - began);
      Optional<Answer> answer = judge(own.get(), view);
      while (answer.isEmpty() && !asked.isEmpty() && environment.nanoTime() - deadline < 0) {
        rest();
        collect();
        answer = judge(own.get(), view);
      }
      return answer.isEmpty() && signed.size() > view.faults() + 1
          ? Optional.of(
              new Answer(
                  Stage.UNVOUCHED,
                  "the members' checkpoints differ, so the service's snapshots or replies are not the same everywhere"))
          : answer;
    }

    private int count() {
      return signed.values().stream().mapToInt(Map::size).sum();
    }

    private Optional<Digest> ownHash() throws IOException {
      long last = core.lastDelivered();
      long movedAt = environment.nanoTime();
      if (instance > last) {
        core.takeCheckpointFrom(instance);
      }
      while (!isPinned() && core.isTakingCheckpoint()) {
        rest();
        if (core.lastDelivered() > last) {
          last = core.lastDelivered();
          movedAt = environment.nanoTime();
        } else if (last < instance && environment.nanoTime() - movedAt > PATIENCE_NANOS) {
          throw new IOException("the group has no quorum");
        }
      }
      return core.ask(replica ->
          Optional.ofNullable(replica.extraCheckpoints().hashAt(instance))
              .filter(any -> replica.inspect().mayAttest(instance)));
    }

    private boolean isPinned() throws IOException {
      return core.ask(replica -> replica.extraCheckpoints().pin(instance));
    }

    private void ask(int peer) {
      asked.put(peer, links.ask(peer, StorageFrame.Kind.VOUCHER, instance, new byte[0]));
    }

    private void collect() {
      new TreeMap<>(asked)
          .forEach((peer, answer) -> {
            if (answer.isDone()) {
              asked.remove(peer);
              answer.thenAccept(frame -> take(peer, frame.payload()));
            }
          });
    }

    private void take(int peer, byte[] payload) {
      if (payload.length == 1) {
        ask(peer);
      } else if (payload.length > Digest.BYTES
          && payload.length <= Digest.BYTES + CodecLimits.DEFAULTS.signatureBytes()) {
        ByteBuffer in = ByteBuffer.wrap(payload);
        Digest hash = new Digest(in.getLong(), in.getLong(), in.getLong(), in.getLong());
        Bytes signature = new Bytes(Arrays.copyOfRange(payload, Digest.BYTES, payload.length));
        if (verifier.replica(peer, statement(hash), signature)) {
          signed.computeIfAbsent(hash, any -> new TreeMap<>()).put(peer, signature);
        }
      }
    }

    private byte[] statement(Digest hash) {
      return Statements.state(domains.at(instance), instance, hash);
    }

    private Optional<Answer> judge(Digest own, View view) throws IOException {
      boolean isKept = isPinned();
      for (Map.Entry<Digest, SortedMap<Integer, Bytes>> each : signed.entrySet()) {
        List<Integer> members = each.getValue().keySet().stream().filter(view::contains).toList();
        if (members.size() > view.faults() && !each.getKey().equals(own)) {
          return Optional.of(
              new Answer(
                  Stage.CONTRADICTED,
                  "members " + members + " have another state after instance " + instance));
        } else if (members.size() > view.faults() && isKept) {
          new Vouchers(instance, each.getValue()).write(data);
          return Optional.of(new Answer(Stage.VOUCHED, ""));
        }
      }
      return Optional.empty();
    }
  }
}
