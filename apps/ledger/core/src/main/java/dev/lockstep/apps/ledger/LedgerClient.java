package dev.lockstep.apps.ledger;

import dev.lockstep.api.InvocationException;
import dev.lockstep.api.Invoker;
import dev.lockstep.api.Sealer;
import dev.lockstep.api.ServiceWrapper;
import dev.lockstep.client.ServiceProxy;
import dev.lockstep.config.Trust;
import dev.lockstep.crypto.SignedNote;
import dev.lockstep.protocol.bytes.Bytes;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A client of a service with a {@link Ledger}. The clients of that service work on top of it. It
 * remembers the last checkpoint, and demands that the next one extends it. Safe for any number of
 * threads; the proxy stays the caller's to close.
 */
@NullMarked
public final class LedgerClient implements Invoker {
  private static final Duration FETCH_PATIENCE = Duration.ofSeconds(20);
  private static final Duration SIGNER_PATIENCE = Duration.ofSeconds(1);
  private static final long NUDGE_AFTER_MILLIS = 250;
  private static final long NUDGE_MILLIS = 20;

  /** The result of a call, and the index of its entry. */
  public record Recorded(long index, Bytes result) {}

  /** An attested head with its tree, and the view in which it was signed. */
  record Signed(TreeHead head, Tree tree, int view) {}

  private final ServiceProxy proxy;
  private final Invoker calls;
  private final @Nullable String ownUser;
  private final AnsweringMembers members;
  private final Sources replicas;

  /** For {@link #command}, which asks each replica once. Guarded by itself. */
  private final Sources commands = new Sources(this::stores, Duration.ZERO);

  /** The ledger has at least so many entries. */
  private final AtomicLong known = new AtomicLong();

  /** Makes receipts one by one, so that all that wait share a checkpoint. Ends when idle. */
  private final Executor worker =
      new ThreadPoolExecutor(
          0,
          1,
          1,
          TimeUnit.SECONDS,
          new LinkedBlockingQueue<>(),
          task -> new Thread(task, "lockstep-receipts"));

  // Guarded by this.
  private final Openings openings;
  private @Nullable Signed last;
  private @Nullable RuntimeException failure;
  private long failedAt;

  public LedgerClient(ServiceProxy proxy) {
    this(proxy, proxy);
  }

  /**
   * Sends commands and appends through another invoker of the same proxy, such as one with an
   * idempotency key.
   */
  public LedgerClient(ServiceProxy proxy, Invoker calls) {
    this(proxy, calls, null);
  }

  private LedgerClient(ServiceProxy proxy, Invoker calls, @Nullable String user) {
    ownUser = user;
    this.calls = calls;
    this.proxy = proxy;
    members = new AnsweringMembers(proxy::askOne, System::nanoTime);
    replicas = new Sources(this::stores, FETCH_PATIENCE);
    openings = new Openings(proxy::view, proxy::askOne, FETCH_PATIENCE);
  }

  Trust trust() {
    return proxy.trust();
  }

  List<Store> stores() {
    return members.stores(proxy.view());
  }

  /**
   * Has the service execute a command.
   *
   * @throws InvocationException as {@link #invokeOrdered} does; {@code REFUSED} if the ledger is
   *     full
   * @throws IllegalArgumentException for one of the service's {@link ReadOnlyCommands}
   */
  public Recorded call(byte[] command) {
    return recorded(calls.invokeOrdered(Operation.CALL.with(command)));
  }

  /** The same without blocking. */
  public CompletableFuture<Recorded> callAsync(byte[] command) {
    return calls.invokeOrderedAsync(Operation.CALL.with(command)).thenApply(this::recorded);
  }

  /** Records the SHA-256 of a document, without the service. Returns the index of the entry. */
  public long append(byte[] sha256) {
    if (sha256.length != Merkle.HASH_BYTES) {
      throw new IllegalArgumentException("a SHA-256 hash has 32 bytes, not " + sha256.length);
    }
    return recorded(calls.invokeOrdered(Operation.APPEND.with(sha256))).index();
  }

  Recorded recorded(byte[] reply) {
    long index = number(reply);
    if (index == Operation.NO_ENTRY) {
      throw new IllegalArgumentException("the command is a read, which makes no entry");
    }
    known.accumulateAndGet(index + 1, Math::max);
    return new Recorded(index, new Bytes(result(reply)));
  }

  private static byte[] result(byte[] reply) {
    number(reply);
    return Arrays.copyOfRange(reply, Long.BYTES, reply.length);
  }

  /** The number with which a reply of the ledger starts. */
  static long number(byte[] reply) {
    ServiceWrapper.throwIfRefusal(reply);
    long number = reply.length < Long.BYTES ? -1 : ByteBuffer.wrap(reply).getLong();
    if (!Frontier.isSize(number) && number != Operation.NO_ENTRY) {
      throw new InvocationException(
          InvocationException.Outcome.EXECUTED, "the group has no ledger");
    }
    return number;
  }

  /** The number of entries, by a linearizable read. */
  public long size() {
    long size = number(proxy.invokeUnordered(Operation.SIZE.withNumbers()));
    known.accumulateAndGet(size, Math::max);
    return size;
  }

  /**
   * A receipt for an entry, signed by members of the current view. It opens a {@linkplain
   * Entry#isBlinded blinded} entry if this client is its caller or an auditor.
   *
   * @throws IndexOutOfBoundsException if there is no such entry
   * @throws InvocationException if too few replicas sign in time
   * @throws java.io.UncheckedIOException if no replica has the tiles or the opening
   * @throws ForkException from then on, if the group contradicts its last checkpoint
   */
  public Receipt receipt(long index) {
    return receipt(index, ownUser);
  }

  /** The same for one of this client's users, for whom it opens only that user's calls. */
  public synchronized Receipt receipt(long index, @Nullable String user) {
    Signed signed = including(index);
    byte[] entry = signed.tree.entry(index);
    return new Receipt(
        index,
        entry,
        opening(index, Entry.decode(entry), user),
        signed.tree.inclusionProof(index),
        signed.head.note());
  }

  private @Nullable Opening opening(long index, Entry entry, @Nullable String user) {
    if (user == null) {
      return openings.of(index, entry);
    }
    Opening opening =
        entry.context().client().equals(proxy.id()) ? openings.of(index, entry) : null;
    return opening != null && opening.isOf(user) ? opening : null;
  }

  /** The entry that a {@link #receipt} proves; it fails in the same ways. */
  public Entry entry(long index) {
    return entry(index, ownUser);
  }

  /** The same for one of this client's users. */
  public synchronized Entry entry(long index, @Nullable String user) {
    Entry entry = leaf(index);
    Opening opening = opening(index, entry, user);
    return opening == null ? entry : opening.open(entry);
  }

  synchronized Entry leaf(long index) {
    return Entry.decode(including(index).tree.entry(index));
  }

  /**
   * The command of an entry, checked against its hash. Empty for an appended hash, for a blinded
   * entry, and if no replica gives it: only auditors get commands.
   */
  public Optional<byte[]> command(Entry entry) {
    synchronized (commands) {
      try {
        return entry.kind() != Entry.Kind.APPEND && !entry.isBlinded()
            ? Optional.of(commands.commands(List.of(entry)))
            : Optional.empty();
      } catch (UncheckedIOException notGiven) {
        return Optional.empty();
      }
    }
  }

  /** How many entries the ledger had after an instance. Fails as {@link #receipt} does. */
  public long sizeAfter(long instance) {
    long low = 0;
    long high = size();
    while (low < high) {
      long middle = (low + high) >>> 1;
      if (leaf(middle).context().instance() <= instance) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }

  private Signed including(long index) {
    if (index < 0 || (index >= known.get() && index >= size())) {
      throw new IndexOutOfBoundsException(
          "there is no entry " + index + "; the ledger has " + known.get() + " entries");
    }
    return covering(index + 1);
  }

  /** A {@link #receipt} without blocking. It completes on a thread that makes all receipts. */
  public CompletableFuture<Receipt> receiptAsync(long index) {
    long askedAt = System.nanoTime();
    return CompletableFuture.supplyAsync(() -> queuedReceipt(index, askedAt), worker);
  }

  /** Requests that waited behind a failed attestation share its failure, and not its timeout. */
  private synchronized Receipt queuedReceipt(long index, long askedAt) {
    if (failure != null && failedAt - askedAt > 0) {
      throw failure;
    }
    return receipt(index);
  }

  /** A head of at least this size, which the ledger is known to have reached. */
  synchronized Signed covering(long size) {
    if (failure instanceof ForkException) {
      throw failure;
    }
    Signed before = last;
    if (before != null && before.head.size() >= size && before.view == proxy.view().id()) {
      return before;
    }
    try {
      int view = proxy.view().id();
      TreeHead head = TreeHead.of(attest(known.get()));
      Signed next = new Signed(head, replicas.tree(head), view);
      if (before != null && !before.head.isPrefixOf(next.tree)) {
        throw new ForkException(before.head, head);
      }
      last = next;
      return next;
    } catch (RuntimeException e) {
      failure = e;
      failedAt = System.nanoTime();
      throw e;
    }
  }

  /**
   * A replica that caught up across a view change signs only after a window of further instances.
   * An idle group has none, so ordered queries provide them.
   */
  private SignedNote attest(long size) {
    CompletableFuture<SignedNote> note =
        proxy.attest(Operation.HEAD.withNumbers(size), SIGNER_PATIENCE);
    CompletableFuture<byte[]> nudge = CompletableFuture.completedFuture(new byte[0]);
    for (long wait = NUDGE_AFTER_MILLIS; ; wait = NUDGE_MILLIS) {
      try {
        return note.get(wait, TimeUnit.MILLISECONDS);
      } catch (TimeoutException e) {
        nudge = nudge.isDone() ? proxy.invokeOrderedAsync(Operation.SIZE.withNumbers()) : nudge;
      } catch (ExecutionException e) {
        throw e.getCause() instanceof RuntimeException cause ? cause : new CompletionException(e);
      } catch (InterruptedException e) {
        note.cancel(false);
        Thread.currentThread().interrupt();
        throw new InvocationException(InvocationException.Outcome.NOT_EXECUTED, "interrupted");
      }
    }
  }

  /** Those of these replicas that say within a second that they have all entries below a size. */
  public List<Integer> withCompleteArchive(List<Integer> ids, long size) {
    Map<Integer, CompletableFuture<Boolean>> answers = new TreeMap<>();
    for (int id : ids) {
      answers.put(
          id,
          proxy
              .askOne(id, Operation.COMPLETE.withNumbers(size))
              .orTimeout(1, TimeUnit.SECONDS)
              .handle((answer, failed) -> Arrays.equals(answer, new byte[] {1})));
    }
    answers.values().removeIf(answer -> !answer.join());
    return List.copyOf(answers.keySet());
  }

  @Override
  public CompletableFuture<byte[]> invokeOrderedAsync(byte[] operation) {
    return calls.invokeOrderedAsync(Operation.CALL.with(operation)).thenApply(LedgerClient::result);
  }

  @Override
  public CompletableFuture<byte[]> invokeUnorderedAsync(byte[] operation) {
    return calls
        .invokeUnorderedAsync(Operation.CALL.with(operation))
        .thenApply(LedgerClient::result);
  }

  @Override
  public byte[] invokeOrdered(byte[] operation) {
    return result(calls.invokeOrdered(Operation.CALL.with(operation)));
  }

  @Override
  public byte[] invokeUnordered(byte[] operation) {
    return result(calls.invokeUnordered(Operation.CALL.with(operation)));
  }

  @Override
  public Sealer sealer() {
    return proxy.sealer();
  }

  @Override
  public LedgerClient onBehalfOf(String user) {
    return new LedgerClient(proxy, calls.onBehalfOf(user), user);
  }

  @Override
  public LedgerClient withIdempotencyKey(String key) {
    return new LedgerClient(proxy, calls.withIdempotencyKey(key), ownUser);
  }
}
