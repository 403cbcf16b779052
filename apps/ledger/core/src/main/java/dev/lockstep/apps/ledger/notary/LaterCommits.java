package dev.lockstep.apps.ledger.notary;

import dev.lockstep.apps.ledger.Entry;
import dev.lockstep.crypto.VerificationException;
import dev.lockstep.protocol.bytes.CodecLimits;
import dev.lockstep.protocol.bytes.DecodeException;
import dev.lockstep.protocol.bytes.Decoder;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.bytes.Encoder;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The commits that a mirror has and a restore has discarded. They go to the notary in parts, each
 * with the hash of the next one, so the managers approve all of them with one hash.
 */
@NullMarked
public final class LaterCommits {
  private static final int MAX_PART_BYTES = 256 << 10;

  /** For the ledger's prefix, the kind, the next hash and the count. */
  private static final int PART_OVERHEAD_BYTES = 64;

  /**
   * A committed transaction with some of its inputs.
   *
   * @param content the hash of its command
   */
  record Commit(Digest id, Digest content, long timeMicros, List<StateRef> inputs) {
    static final int LEAST_BYTES = 2 * Digest.BYTES + Long.BYTES + Integer.BYTES;

    int bytes() {
      return LEAST_BYTES + inputs.size() * StateRef.BYTES;
    }
  }

  /** The argument of an import; {@code next} is {@link Digest#ZERO} in the last one. */
  record Part(Digest next, List<Commit> commits) {
    byte[] command() {
      Encoder out = NotaryWire.Request.IMPORT.start().digest(next).i32(commits.size());
      for (Commit each : commits) {
        out.digest(each.id).digest(each.content).i64(each.timeMicros).i32(each.inputs.size());
        each.inputs.forEach(input -> input.encodeTo(out));
      }
      return out.toByteArray();
    }

    static Part decode(Decoder in) throws DecodeException {
      Part part =
          new Part(
              in.digest(),
              in.list(
                  MAX_PART_BYTES,
                  Commit.LEAST_BYTES,
                  "commits",
                  each ->
                      new Commit(
                          each.digest(),
                          each.digest(),
                          each.i64(),
                          each.list(
                              Transaction.MAX_STATES,
                              StateRef.BYTES,
                              "inputs",
                              StateRef::decode))));
      in.end();
      return part;
    }
  }

  private final long after;
  private final int room;
  private final List<List<Commit>> parts = new ArrayList<>();
  private int free;
  private @Nullable Digest lastId;
  private long count;
  private @Nullable Entry last;
  private long resumedAt;

  /**
   * Starts empty; give it all entries of a mirror.
   *
   * @param after the last instance that the mirror and the restored notary share
   * @param maxCommandBytes the group's {@code limits.request-bytes}
   */
  public LaterCommits(long after, int maxCommandBytes) {
    this.after = after;
    room =
        Math.max(
            Commit.LEAST_BYTES + StateRef.BYTES,
            Math.min(MAX_PART_BYTES, maxCommandBytes) - PART_OVERHEAD_BYTES);
  }

  /** Takes a commit, or the commits that an earlier restore has imported. Ignores other entries. */
  public void add(Entry entry, byte[] command) {
    boolean isLater = entry.context().instance() > after;
    last = isLater ? entry : null;
    try {
      Decoder in = new Decoder(command, CodecLimits.DEFAULTS);
      if (isLater && entry.isCall(command, NotaryWire.Status.COMMITTED.alone())) {
        NotaryWire.head(in, NotaryWire.Request.values());
        Transaction done = Transaction.decode(in);
        add(
            new Commit(
                done.id().value(),
                Digest.hash(command),
                entry.context().timestampMicros(),
                done.inputs()));
      } else if (entry.isCall(command, NotaryWire.Status.FOUND.alone())) {
        NotaryWire.Request request = NotaryWire.head(in, NotaryWire.Request.values());
        Part part = request == NotaryWire.Request.IMPORT ? Part.decode(in) : null;
        if (part != null && isLater) {
          part.commits.forEach(this::add);
        }
        if (part != null ? part.next.equals(Digest.ZERO) : resumesAtOnce(command)) {
          resumedAt = entry.context().instance();
        }
      }
    } catch (DecodeException e) {
      throw new VerificationException("the mirror is not of a notary, or of a newer release");
    }
  }

  private static boolean resumesAtOnce(byte[] command) {
    return NotaryChange.of(command).orElse(null) instanceof NotaryChange.Resume resume
        && resume.firstPart().equals(Digest.ZERO);
  }

  private void add(Commit commit) {
    count += commit.id.equals(lastId) ? 0 : 1;
    lastId = commit.id;
    int most = (room - Commit.LEAST_BYTES) / StateRef.BYTES;
    int from = 0;
    do {
      int to = Math.min(commit.inputs.size(), from + most);
      Commit piece =
          new Commit(commit.id, commit.content, commit.timeMicros, commit.inputs.subList(from, to));
      if (piece.bytes() > free) {
        parts.add(new ArrayList<>());
        free = room;
      }
      parts.get(parts.size() - 1).add(piece);
      free -= piece.bytes();
      from = to;
    } while (from < commit.inputs.size());
  }

  /** How many transactions it has. */
  public long count() {
    return count;
  }

  /**
   * The time of the mirror's last entry; empty if the restore has discarded none of its entries.
   */
  public Optional<Instant> end() {
    return Optional.ofNullable(last).map(Entry::time);
  }

  /** The instance at which the mirrored notary last resumed after a restore of its own, or 0. */
  public long resumedAt() {
    return resumedAt;
  }

  /** The commands that import them, in their order. */
  public List<byte[]> commands() {
    Deque<byte[]> commands = new ArrayDeque<>();
    for (int i = parts.size() - 1; i >= 0; i--) {
      commands.addFirst(
          new Part(
                  commands.isEmpty() ? Digest.ZERO : Digest.hash(commands.getFirst()), parts.get(i))
              .command());
    }
    return List.copyOf(commands);
  }
}
