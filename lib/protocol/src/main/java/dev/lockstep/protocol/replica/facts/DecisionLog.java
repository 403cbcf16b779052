package dev.lockstep.protocol.replica.facts;

import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.bytes.Encoder;
import dev.lockstep.protocol.message.Batch;
import dev.lockstep.protocol.message.Certificate;
import dev.lockstep.protocol.message.Reference;
import dev.lockstep.protocol.message.Request;
import dev.lockstep.protocol.port.VoteStorage;
import java.util.Arrays;
import java.util.List;

/**
 * The delivered decisions as far as they are in memory, and the chain of their headers (RULES 6).
 *
 * <p>Of the last 2W instances the header and the certificate are always here: STOPDATA, ancestors
 * and proofs need them. Whole decisions are kept while they fit a budget of bytes; older ones are
 * read from storage ({@link VoteStorage#readDecisions}). Without such storage the last W are kept
 * whatever they take.
 */
public final class DecisionLog {
  /**
   * A whole decision.
   *
   * @param bytes what it takes to hold or to send, roughly
   */
  public record Entry(Batch batch, Certificate certificate, List<Request> bodies, long bytes) {
    public static Entry of(Batch batch, Certificate certificate, List<Request> bodies) {
      return new Entry(batch, certificate, bodies, weight(batch, certificate, bodies));
    }
  }

  /** What a decision takes to hold or to send, roughly. */
  public static long weight(Batch batch, Certificate certificate, List<Request> bodies) {
    long bytes = 512 + certificate.weight();
    bytes += (long) Reference.BYTES * batch.references().size();
    for (Request body : bodies) {
      bytes += body.weight();
    }
    return bytes;
  }

  private record Proof(Digest header, Certificate certificate) {}

  /** Without storage, the decisions after the newest checkpoint get at least so many bytes. */
  private static final long LEAST_AFTER_CHECKPOINT = 16L << 20;

  private final Proof[] proofs;
  private final long budget;
  private final boolean stores;
  private final PassedValues passed = new PassedValues();

  /** Up to here a transferred state has replaced the decisions, so only some of them are here. */
  private long lastPassed;

  /** Invariant: its length is a power of two, and it holds {@code [first, last]}. */
  private Entry[] ring = new Entry[64];

  /** The oldest instance in {@link #ring}; above {@link #last} when there is none. */
  private long first = 1;

  /** The last delivered instance, 0 before the first. */
  private long last;

  /** The oldest decision that storage has kept, as far as this replica told it. */
  private long firstStored = 1;

  /** What the decisions in {@link #ring} weigh, see {@link #weight}. */
  private long bytes;

  /** The newest checkpoint, or the first one while that is being taken. */
  private long checkpoint = Long.MAX_VALUE;

  private long checkpointBytes;

  /** The oldest decision that a peer needs after the checkpoint that it has fetched. */
  private long firstHeld = Long.MAX_VALUE;

  /** What was appended since a checkpoint was last begun. */
  private long uncoveredBytes;

  private long applied;

  /**
   * @param window W
   * @param budget bytes of whole decisions in memory
   * @param stores whether older ones can be read from storage
   */
  public DecisionLog(int window, long budget, boolean stores) {
    proofs = new Proof[2 * window];
    this.budget = budget;
    this.stores = stores;
  }

  /** The last delivered instance, 0 before the first. */
  public long last() {
    return last;
  }

  /**
   * The last instance that the sessions and the service have. On the fast path it can be above the
   * last delivered one (RULES 66).
   */
  public long lastApplied() {
    return Math.max(applied, last());
  }

  /** The sessions have this instance and nothing after it. */
  public void onApplied(long instance) {
    applied = instance;
  }

  /** The oldest instance whose whole decision is in memory; above {@link #last} when none is. */
  public long first() {
    return first;
  }

  /** The oldest instance whose decision can be given to others, from memory or storage. */
  public long firstGivable() {
    return stores ? Math.min(firstStored, first) : first;
  }

  /** The oldest decision that storage has kept. */
  public long firstStored() {
    return firstStored;
  }

  /**
   * From here on this replica may be the only correct one to have the decisions: those who voted on
   * the last one had delivered what is W before it (RULES 20), and perhaps no more. Nobody could
   * prove its state to them, so it must have them still.
   */
  public long firstAhead() {
    return last - proofs.length / 2 + 1;
  }

  /** Storage has the decisions from here on only. */
  public void setFirstStored(long instance) {
    firstStored = instance;
  }

  /** The whole decision if it is in memory, else null. */
  public Entry entryOrNull(long instance) {
    return instance < first || instance > last ? null : ring[index(instance)];
  }

  /** Up to this instance some decisions may be missing, and those after it are all here. */
  public void setLastPassed(long instance) {
    lastPassed = instance;
  }

  private boolean isPassed(long instance) {
    return instance >= firstAhead() && instance <= lastPassed;
  }

  /**
   * Keeps a value of an instance that a state has passed, as long as it is one of the last W.
   *
   * @param bodies those that are here; a value that lacks one is not kept
   */
  public void keepPassed(Batch batch, List<Request> bodies) {
    if (isPassed(batch.instance()) && bodies.size() == batch.references().size()) {
      passed.keep(batch, bodies);
    }
  }

  /** The whole decision of an instance that a state has passed, if it is in memory, else null. */
  public Entry passedOrNull(long instance) {
    Certificate certificate = isPassed(instance) ? certificateOrNull(instance) : null;
    return certificate == null ? null : passed.decisionOrNull(instance, certificate);
  }

  /** Whether a state has passed the instance, and only storage may have its decision. */
  public boolean isPassedAndMayBeStored(long instance) {
    return stores && isPassed(instance) && passedOrNull(instance) == null;
  }

  /** The certificate if the instance is one of the last 2W, else null. */
  public Certificate certificateOrNull(long instance) {
    Proof proof = proofOrNull(instance);
    return proof == null ? null : proof.certificate;
  }

  /** The header digest of one of the last instances; zero before the first. */
  public Digest header(long instance) {
    if (instance < 1) {
      return Digest.ZERO;
    }
    Proof proof = proofOrNull(instance);
    if (proof == null) {
      throw new IllegalStateException("the header of " + instance + " is gone, last is " + last);
    }
    return proof.header;
  }

  private Proof proofOrNull(long instance) {
    return instance < 1 || instance > last || instance <= last - proofs.length
        ? null
        : proofs[(int) (instance % proofs.length)];
  }

  /** The instance after the last one is delivered. */
  public void append(Batch batch, Certificate certificate, List<Request> bodies) {
    Digest header = header(last + 1, header(last), batch.digest());
    last++;
    proofs[(int) (last % proofs.length)] = new Proof(header, certificate);
    if (last - first == ring.length) {
      grow();
    }
    Entry entry = Entry.of(batch, certificate, bodies);
    ring[index(last)] = entry;
    bytes += entry.bytes;
    passed.dropBelow(firstAhead());
    long needed = stores ? last : firstAhead();
    uncoveredBytes += entry.bytes;
    while (bytes > budgetFrom(first) && first < needed) {
      bytes -= ring[index(first)].bytes;
      ring[index(first)] = null;
      first++;
    }
  }

  private long budgetFrom(long instance) {
    boolean followsCheckpoint = instance > checkpoint || instance >= firstHeld;
    return !stores && followsCheckpoint ? budgetAfterCheckpoint() : budget;
  }

  /** What {@link #setFirstHeld} was last given, or {@link Long#MAX_VALUE}. */
  public long firstHeld() {
    return firstHeld;
  }

  /**
   * Peers need the decisions from here on (trace F93). Without storage, these share the budget of
   * those after the newest checkpoint.
   */
  public void setFirstHeld(long instance) {
    firstHeld = instance;
  }

  private long budgetAfterCheckpoint() {
    return Math.max(budget, Math.max(LEAST_AFTER_CHECKPOINT, checkpointBytes / 2));
  }

  /**
   * Whether the newest checkpoint will soon lack the decisions that a peer needs to verify it
   * (trace F79).
   */
  public boolean needsCheckpoint() {
    return !stores && uncoveredBytes >= budgetAfterCheckpoint() / 2;
  }

  /** A checkpoint of the last instance is begun, and will be kept. */
  public void onCheckpointBegun() {
    uncoveredBytes = 0;
    checkpoint = Math.min(checkpoint, last);
  }

  /** Peers can fetch this checkpoint now. */
  public void onCheckpoint(long instance, long contentBytes) {
    checkpointBytes = contentBytes;
    checkpoint = instance;
  }

  /**
   * Goes on after a checkpoint. Of what came before it, only values of the last W instances stay.
   *
   * @param headers of the last instances, as many as there are of W
   * @param certificates of the same
   */
  public void restore(long instance, List<Digest> headers, List<Certificate> certificates) {
    applied = instance;
    for (long t = Math.max(first, firstAhead()); t <= last; t++) {
      passed.keep(ring[index(t)].batch, ring[index(t)].bodies);
    }
    Arrays.fill(ring, null);
    Arrays.fill(proofs, null);
    bytes = 0;
    uncoveredBytes = 0;
    checkpoint = instance;
    last = instance;
    first = instance + 1;
    lastPassed = instance;
    passed.dropBelow(firstAhead());
    for (int i = 0; i < headers.size(); i++) {
      long t = instance - headers.size() + 1 + i;
      proofs[(int) (t % proofs.length)] = new Proof(headers.get(i), certificates.get(i));
    }
  }

  /** The header digest of an instance whose predecessor has the other one. */
  public static Digest header(long instance, Digest predecessor, Digest batch) {
    return new Encoder(96)
        .label("LOCKSTEP-HEADER")
        .i64(instance)
        .digest(predecessor)
        .digest(batch)
        .hash();
  }

  private void grow() {
    Entry[] larger = new Entry[2 * ring.length];
    for (long t = first; t < last; t++) {
      larger[(int) (t & (larger.length - 1))] = ring[index(t)];
    }
    ring = larger;
  }

  private int index(long instance) {
    return (int) (instance & (ring.length - 1));
  }
}
