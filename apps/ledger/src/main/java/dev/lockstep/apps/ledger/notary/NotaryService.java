package dev.lockstep.apps.ledger.notary;

import dev.lockstep.api.MessageContext;
import dev.lockstep.api.RequestVerifier;
import dev.lockstep.api.Service;
import dev.lockstep.api.ServiceHost;
import dev.lockstep.api.ServiceWarnings;
import dev.lockstep.api.Snapshot;
import dev.lockstep.api.StateSize;
import dev.lockstep.apps.ledger.Ledger;
import dev.lockstep.apps.ledger.ReadOnlyCommands;
import dev.lockstep.protocol.bytes.CodecLimits;
import dev.lockstep.protocol.bytes.DecodeException;
import dev.lockstep.protocol.bytes.Decoder;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.bytes.Encoder;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The replicated notary. Run it inside a {@link Ledger}. */
@NullMarked
public final class NotaryService
    implements Service, RequestVerifier, ReadOnlyCommands, StateSize, ServiceWarnings {
  private static final int VERSION = 1;

  // A transaction's row: its id, the digest of its command, the time of its commit.
  private static final int CONTENT = 4;
  private static final int TIME = 8;

  // A state's row: its id, its index, the row of its consumer.
  private static final int CONSUMER = 5;

  // With the links and the buckets of their tables.
  private static final int TRANSACTION_BYTES = 88;
  private static final int STATE_BYTES = 64;
  private static final int WARN_PERCENT = 80;

  private final NotaryParameters quotas;
  private final SortedMap<UUID, Long> usedBy = new TreeMap<>();
  private RowTable transactions = new RowTable(CONTENT, TIME + 1);
  private RowTable states = new RowTable(CONSUMER, CONSUMER + 1);

  // Also read by other threads.
  private volatile long used;
  private volatile long bytes;

  /** Throws {@link IllegalArgumentException} if the host's {@link NotaryParameters} are wrong. */
  public NotaryService(ServiceHost host) {
    quotas = NotaryParameters.of(host.parameters());
    quotas.clients().keySet().forEach(client -> usedBy.put(client, 0L));
  }

  /** Keeps junk, and the commits and appends of unlisted clients, out of the ledger. */
  @Override
  public boolean isValid(UUID client, byte[] command) {
    if (isRead(command)) {
      return true;
    } else if (!mayCommit(client)) {
      return false;
    }
    try {
      Decoder in = new Decoder(command, CodecLimits.DEFAULTS);
      NotaryWire.Request request = NotaryWire.head(in, NotaryWire.Request.values());
      Transaction.decode(in);
      return request == NotaryWire.Request.COMMIT;
    } catch (DecodeException | IllegalArgumentException e) {
      return Ledger.isAppend(command);
    }
  }

  @Override
  public boolean isRead(byte[] command) {
    return command.length >= 2
        && command.length <= 2 + StateRef.BYTES
        && command[0] == NotaryWire.FORMAT
        && command[1] != NotaryWire.Request.COMMIT.ordinal();
  }

  private boolean mayCommit(UUID client) {
    return quotas.clients().isEmpty() || quotas.clients().containsKey(client);
  }

  @Override
  public byte[] executeOrdered(byte[] command, MessageContext context) {
    return execute(command, context);
  }

  @Override
  public byte[] executeUnordered(byte[] command, MessageContext context) {
    return execute(command, context);
  }

  private byte[] execute(byte[] command, MessageContext context) {
    Transaction transaction;
    try {
      Decoder in = new Decoder(command, CodecLimits.DEFAULTS);
      NotaryWire.Request request = NotaryWire.head(in, NotaryWire.Request.values());
      if (request != NotaryWire.Request.COMMIT) {
        byte[] found =
            switch (request) {
              case CONSUMER -> consumer(StateRef.decode(in));
              case COMMIT_TIME -> commitTime(in.digest());
              default ->
                  (mayCommit(context.client())
                          ? NotaryWire.Status.FOUND
                          : NotaryWire.Status.FORBIDDEN)
                      .alone();
            };
        in.end();
        return found;
      }
      transaction = Transaction.decode(in);
    } catch (DecodeException | IllegalArgumentException e) {
      return NotaryWire.Status.MALFORMED.alone();
    }
    return context.isOrdered()
        ? commit(transaction, Digest.hash(command), context)
        : NotaryWire.Status.MALFORMED.alone();
  }

  private byte[] commit(Transaction transaction, Digest content, MessageContext context) {
    if (!mayCommit(context.client())) {
      return NotaryWire.Status.FORBIDDEN.alone();
    }
    Digest id = transaction.id().value();
    int earlier = transactions.find(id.a(), id.b(), id.c(), id.d());
    if (earlier >= 0) {
      return digest(earlier, CONTENT).equals(content)
          ? NotaryWire.Status.REPEATED.alone()
          : NotaryWire.Status.ID_REUSED.alone();
    }
    List<Outcome.Consumption> conflicts = new ArrayList<>();
    addConflicts(transaction.inputs(), false, conflicts);
    addConflicts(transaction.references(), true, conflicts);
    if (!conflicts.isEmpty()) {
      Encoder out = NotaryWire.Status.CONFLICT.start().i32(conflicts.size());
      conflicts.forEach(
          each -> each.state().encodeTo(out).flag(each.isReference()).digest(each.consumer()));
      return out.toByteArray();
    }
    long now = context.timestampMicros();
    if (!transaction.window().contains(now)) {
      return NotaryWire.Status.OUTSIDE_WINDOW.start().i64(now).toByteArray();
    }
    if (!charge(context.client(), Math.max(1, transaction.inputs().size()))) {
      return NotaryWire.Status.FULL.alone();
    }
    int row =
        transactions.add(
            id.a(),
            id.b(),
            id.c(),
            id.d(),
            content.a(),
            content.b(),
            content.c(),
            content.d(),
            now);
    transaction.inputs().forEach(input -> states.add(row(input, row)));
    countBytes();
    return NotaryWire.Status.COMMITTED.alone();
  }

  private boolean charge(UUID client, long cost) {
    long total = used + cost;
    if (total > quotas.states()
        || usedBy.getOrDefault(client, 0L) + cost
            > quotas.clients().getOrDefault(client, Long.MAX_VALUE)) {
      return false;
    }
    used = total;
    usedBy.computeIfPresent(client, (any, before) -> before + cost);
    return true;
  }

  private void addConflicts(
      List<StateRef> named, boolean areReferences, List<Outcome.Consumption> found) {
    for (StateRef state : named) {
      Digest consumer = consumerHash(state);
      if (consumer != null) {
        found.add(new Outcome.Consumption(state, areReferences, consumer));
      }
    }
  }

  private @Nullable Digest consumerHash(StateRef state) {
    int row = states.find(row(state, 0));
    return row < 0 ? null : new TxId(digest((int) states.get(row, CONSUMER), 0)).hash();
  }

  private byte[] consumer(StateRef state) {
    Digest consumer = consumerHash(state);
    return consumer == null
        ? NotaryWire.Status.NOT_FOUND.alone()
        : NotaryWire.Status.FOUND.start().digest(consumer).toByteArray();
  }

  private byte[] commitTime(Digest id) {
    int row = transactions.find(id.a(), id.b(), id.c(), id.d());
    return row < 0
        ? NotaryWire.Status.NOT_FOUND.alone()
        : NotaryWire.Status.FOUND.start().i64(transactions.get(row, TIME)).toByteArray();
  }

  private static long[] row(StateRef state, int consumer) {
    Digest id = state.transaction().value();
    return new long[] {id.a(), id.b(), id.c(), id.d(), state.index(), consumer};
  }

  private Digest digest(int row, int column) {
    return new Digest(
        transactions.get(row, column),
        transactions.get(row, column + 1),
        transactions.get(row, column + 2),
        transactions.get(row, column + 3));
  }

  private void countBytes() {
    bytes = (long) transactions.size() * TRANSACTION_BYTES + (long) states.size() * STATE_BYTES;
  }

  @Override
  public Snapshot snapshot() {
    Encoder head = new Encoder().u8(NotaryWire.FORMAT).u8(VERSION).i64(used);
    usedBy.values().forEach(head::i64);
    Snapshot transactionRows = transactions.snapshot();
    Snapshot stateRows = states.snapshot();
    return out -> {
      out.write(head.toByteArray());
      transactionRows.writeTo(out);
      stateRows.writeTo(out);
    };
  }

  @Override
  public void restore(InputStream stream) throws IOException {
    DataInputStream in = new DataInputStream(stream);
    if (in.read() != NotaryWire.FORMAT || in.read() != VERSION) {
      throw new IOException("this is not the snapshot of a notary, or one of a newer release");
    }
    used = in.readLong();
    for (Map.Entry<UUID, Long> client : usedBy.entrySet()) {
      client.setValue(in.readLong());
    }
    transactions = new RowTable(CONTENT, TIME + 1);
    states = new RowTable(CONSUMER, CONSUMER + 1);
    transactions.restore(in, quotas.states(), row -> true);
    states.restore(
        in, quotas.states(), row -> row[CONSUMER] >= 0 && row[CONSUMER] < transactions.size());
    countBytes();
  }

  @Override
  public long stateBytes() {
    return bytes;
  }

  /** What the quota allows at most: one transaction for each state. */
  @Override
  public OptionalLong quotaBytes() {
    return OptionalLong.of(quotas.states() * (TRANSACTION_BYTES + STATE_BYTES));
  }

  @Override
  public List<String> warnings() {
    long now = used;
    return now * 100 < quotas.states() * WARN_PERCENT
        ? List.of()
        : List.of(
            "the notary has used "
                + now
                + " of its "
                + quotas.states()
                + " states; set up another one");
  }
}
