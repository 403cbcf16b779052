package dev.lockstep.replica.repair;

import dev.lockstep.protocol.bytes.CodecLimits;
import dev.lockstep.protocol.bytes.DecodeException;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.bytes.Encoder;
import dev.lockstep.protocol.crypto.Signer;
import dev.lockstep.protocol.message.Statements;
import dev.lockstep.protocol.record.Record;
import dev.lockstep.protocol.record.RecordCodec;
import dev.lockstep.protocol.replica.CoreStatus;
import dev.lockstep.protocol.replica.Replica;
import dev.lockstep.protocol.view.Domains;
import dev.lockstep.replica.log.FreeSpace;
import dev.lockstep.replica.runtime.ProtocolLoop;
import dev.lockstep.replica.runtime.ReplicaSetup;
import dev.lockstep.storage.StoredPieces;
import java.io.IOException;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Answers the questions of {@link StorageFrame}. Pieces and decisions are given before the core
 * runs too.
 */
@NullMarked
final class StorageServer implements StorageLinks.Answers {
  static final int MAX_DECISIONS = 256;

  private static final byte[] NOTHING = {};
  private static final byte[] LATER = {0};

  /** Gives a stored decision, or null. */
  interface Decisions {
    Record.@Nullable Decided read(long instance) throws IOException;
  }

  private final Optional<StoredPieces> pieces;
  private final Domains domains;
  private final Signer signer;
  private final ProtocolLoop protocol;
  private final FreeSpace space;
  private final Executor reader;
  private volatile Decisions decisions = instance -> null;

  StorageServer(ReplicaSetup given, ProtocolLoop protocol, FreeSpace space, Executor reader) {
    pieces = given.data().map(data -> new StoredPieces(data, given.domains().founding()));
    domains = given.domains();
    signer = given.signer();
    this.protocol = protocol;
    this.space = space;
    this.reader = reader;
  }

  void serve(Decisions stored) {
    decisions = stored;
  }

  /** On the protocol loop. */
  @Override
  public CompletableFuture<StorageFrame> answer(int peer, StorageFrame question) {
    // The log shows a decision a moment after its delivery, which the asker's patience covers.
    CoreStatus status = protocol.status();
    long delivered = status.isTentative() ? 0 : status.lastDelivered();
    Supplier<byte[]> work =
        question.kind() == StorageFrame.Kind.VOUCHER && delivered > 0
            ? voucher(peer, question.instance())
            : () -> read(question);
    return CompletableFuture.supplyAsync(
        () -> new StorageFrame(StorageFrame.Kind.ANSWER, question.id(), delivered, work.get()),
        reader);
  }

  private Supplier<byte[]> voucher(int peer, long instance) {
    Replica core = protocol.runningOrNull();
    if (core == null) {
      return () -> NOTHING;
    }
    Digest hash = core.extraCheckpoints().hashAt(instance);
    if (hash != null && core.inspect().mayAttest(instance)) {
      return () ->
          new Encoder()
              .digest(hash)
              .raw(signer.sign(Statements.state(domains.at(instance), instance, hash)).array())
              .toByteArray();
    }
    boolean mayCome =
        hash != null || (!space.isLow() && core.extraCheckpoints().hashFor(peer, instance));
    return () -> mayCome ? LATER : NOTHING;
  }

  private byte[] read(StorageFrame question) {
    Encoder out = new Encoder();
    try {
      if (question.kind() == StorageFrame.Kind.PIECE && pieces.isPresent()) {
        return Objects.requireNonNullElse(pieces.get().find(question.fields().digest()), NOTHING);
      } else if (question.kind() == StorageFrame.Kind.DECISIONS) {
        putDecisions(out, question.instance(), question.fields().i64());
      }
    } catch (IOException | DecodeException damagedHereToo) {
      // The peer gets what precedes the damage, and this replica's own check will find it.
    }
    return out.toByteArray();
  }

  private void putDecisions(Encoder out, long from, long to) throws IOException {

    for (int i = 0;
        i < MAX_DECISIONS && from + i <= to && out.length() < CodecLimits.PIECE_BYTES;
        i++) {
      Record.Decided decided = decisions.read(from + i);
      if (decided == null) {
        return;
      }
      RecordCodec.put(out, decided);
    }
  }
}
