package dev.lockstep.apps.ledger.notary;

import dev.lockstep.api.AccessControlled;
import dev.lockstep.api.CallKind;
import dev.lockstep.api.DiskReserve;
import dev.lockstep.api.ExecutionRule;
import dev.lockstep.api.ManagedService;
import dev.lockstep.api.MessageContext;
import dev.lockstep.api.Need;
import dev.lockstep.api.RequestVerifier;
import dev.lockstep.api.Service;
import dev.lockstep.api.ServiceCondition;
import dev.lockstep.api.ServiceHealth;
import dev.lockstep.api.ServiceHost;
import dev.lockstep.api.ServiceWarnings;
import dev.lockstep.api.Snapshot;
import dev.lockstep.api.StateSize;
import dev.lockstep.apps.ledger.Admission;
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
import java.util.Arrays;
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
    implements Service,
        RequestVerifier,
        ReadOnlyCommands,
        Admission,
        AccessControlled,
        ManagedService,
        StateSize,
        ServiceWarnings,
        ServiceHealth,
        DiskReserve {
  /** The heap that a notary needs for each state of its quota, at most. */
  public static final int BYTES_PER_STATE =
      NotaryService.TRANSACTION_BYTES + NotaryService.STATE_BYTES;

  private static final Need MAY_COMMIT = Need.all(Ledger.COMMIT);
  private static final int VERSION = 1;

  /** Has what the managers have changed. It is written from their first change on. */
  private static final int MANAGED_VERSION = 2;

  private static final int MAX_MANAGED_BYTES = 1 << 20;
  private static final String HELD =
      "the notary was restored from a backup, and commits nothing until its managers run 'lockstep notary resume'";

  // With the links and the buckets of their tables.
  private static final int TRANSACTION_BYTES = 88;
  private static final int STATE_BYTES = 64;
  private static final int WARN_PERCENT = 80;

  private final NotaryParameters firstQuotas;
  private final RestoreHold hold;
  private final SortedMap<UUID, Long> usedBy = new TreeMap<>();
  private long serial;
  private final Commits commits;

  // Also read by other threads.
  private volatile NotaryParameters quotas;
  private volatile Approvals approvals = (statement, approval) -> false;
  private volatile long used;
  private volatile long bytes;

  /** The states that the last commit needed, if the quota refused it. Not part of the state. */
  private volatile long refusedAt;

  /** Throws {@link IllegalArgumentException} if the host's {@link NotaryParameters} are wrong. */
  public NotaryService(ServiceHost host) {
    firstQuotas = NotaryParameters.of(host.parameters());
    hold = new RestoreHold(host.restores());
    commits = host.isStoreOnDisk() ? new StoreCommits(host.store()) : new HeapCommits();
    quotas = firstQuotas;
    setQuotas(firstQuotas);
  }

  private void setQuotas(NotaryParameters next) {
    quotas = next;
    usedBy.keySet().retainAll(next.clients().keySet());
    next.clients().keySet().forEach(client -> usedBy.putIfAbsent(client, 0L));
  }

  @Override
  public void setApprovals(Approvals given) {
    approvals = given;
  }

  /** Under rules version 1 the notary answers exactly as release c3efe50e does. */
  private boolean isManaged() {
    return ExecutionRule.MANAGED_LEDGER.holdsUnder(approvals.rulesVersion());
  }

  /** Keeps junk out of the ledger, and unlisted clients too for as long as the list is fixed. */
  @Override
  public boolean isValid(UUID client, byte[] command) {
    if (isRead(command)) {
      return true;
    } else if (!isManaged() && !quotas.mayCommit(client)) {
      return false;
    } else if (isManaged()
        && (is(NotaryWire.Request.CHANGE, command) || is(NotaryWire.Request.IMPORT, command))) {
      return true;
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
  public List<Need> needs(byte[] command, CallKind kind) {
    if (is(NotaryWire.Request.CHANGE, command) || is(NotaryWire.Request.IMPORT, command)) {
      return List.of(); // the managers' approval decides
    } else if (!isRead(command)) {
      return List.of(MAY_COMMIT);
    }
    return is(NotaryWire.Request.STATUS, command) || is(NotaryWire.Request.PERMISSION, command)
        ? List.of()
        : List.of(Need.all(Need.READ).or(MAY_COMMIT));
  }

  /** Under an access policy the replica has checked, and asking again would cost an entry. */
  private boolean isUnlisted(MessageContext context) {
    return context.permissionsOrNull() == null && !quotas.mayCommit(context.client());
  }

  @Override
  public boolean isRead(byte[] command) {
    return command.length >= 2
        && command.length <= 2 + StateRef.BYTES
        && command[0] == NotaryWire.FORMAT
        && command[1] != NotaryWire.Request.COMMIT.ordinal();
  }

  @Override
  public boolean mayUseReserve(byte[] command) {
    return isRead(command) || is(NotaryWire.Request.CHANGE, command);
  }

  private static boolean is(NotaryWire.Request request, byte[] command) {
    return command.length >= 2
        && command[0] == NotaryWire.FORMAT
        && command[1] == request.ordinal();
  }

  @Override
  public @Nullable String refusal(byte[] command, MessageContext context) {
    if (!isManaged()) {
      return null;
    } else if (is(NotaryWire.Request.CHANGE, command)) {
      return approvedChange(command, context) != null
          ? null
          : "the notary stays as it is: the managers did not approve the change, or another one came first";
    } else if (is(NotaryWire.Request.IMPORT, command)) {
      return isAwaited(command, context) ? null : "the notary does not await these commits";
    } else if (isUnlisted(context)) {
      return "this client may not commit or append; 'lockstep notary limits' shows who may";
    }
    return is(NotaryWire.Request.COMMIT, command) && hold.holds(context.instance()) ? HELD : null;
  }

  private @Nullable NotaryChange approvedChange(byte[] command, MessageContext context) {
    return NotaryChange.of(command)
        .filter(change -> context.isOrdered() && change.serial() == serial + 1)
        .filter(change -> change instanceof NotaryChange.Limits || hold.holds(context.instance()))
        .filter(change ->
            approvals.isApproved(
                change.statement(),
                Arrays.copyOfRange(command, change.statement().length, command.length)))
        .orElse(null);
  }

  private boolean isAwaited(byte[] command, MessageContext context) {
    return context.isOrdered() && Digest.hash(command).equals(hold.nextPart(context.instance()));
  }

  private byte[] manage(
      NotaryWire.Request request, byte[] command, Decoder in, MessageContext context)
      throws DecodeException {
    long instance = context.instance();
    NotaryChange change =
        request == NotaryWire.Request.CHANGE ? approvedChange(command, context) : null;
    if (request == NotaryWire.Request.STATUS) {
      return new NotaryStatus(serial, quotas, used, hold.holds(instance), hold.nextPart(instance))
          .encodeTo(NotaryWire.Status.FOUND.start())
          .toByteArray();
    } else if (change instanceof NotaryChange.Limits limits) {
      serial++;
      setQuotas(limits.limits());
    } else if (change instanceof NotaryChange.Resume resume) {
      serial++;
      hold.await(resume.firstPart(), instance);
    } else if (isAwaited(command, context)) {
      LaterCommits.Part part = LaterCommits.Part.decode(in);
      part.commits().forEach(this::take);
      hold.await(part.next(), instance);
    } else {
      return NotaryWire.Status.FORBIDDEN.alone();
    }
    return NotaryWire.Status.FOUND.alone();
  }

  /** Consumes those inputs of a discarded commit that are free, even beyond the quota. */
  private void take(LaterCommits.Commit commit) {
    Digest id = commit.id();
    boolean isNew = commits.find(id) == null;
    if (isNew) {
      commits.add(id, new Commits.Committed(commit.content(), commit.timeMicros()));
    }
    List<StateRef> free =
        commit.inputs().stream()
            .distinct()
            .filter(input -> commits.consumerOf(input) == null)
            .toList();
    commits.consume(id, free);
    used += Math.max(isNew ? 1 : 0, free.size());
    countBytes();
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
      if (request.compareTo(NotaryWire.Request.STATUS) >= 0) {
        return isManaged()
            ? manage(request, command, in, context)
            : NotaryWire.Status.MALFORMED.alone();
      } else if (request != NotaryWire.Request.COMMIT) {
        byte[] found =
            switch (request) {
              case CONSUMER -> consumer(StateRef.decode(in));
              case COMMIT_TIME -> commitTime(in.digest());
              default ->
                  (!isUnlisted(context) && context.allows(MAY_COMMIT)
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
    if (isUnlisted(context) || hold.holds(context.instance())) {
      return NotaryWire.Status.FORBIDDEN.alone();
    }
    Digest id = transaction.id().value();
    Commits.Committed earlier = commits.find(id);
    if (earlier != null && !earlier.content().equals(content)) {
      return NotaryWire.Status.ID_REUSED.alone();
    }
    List<Outcome.Consumption> conflicts = new ArrayList<>();
    addConflicts(transaction.inputs(), false, conflicts);
    if (earlier != null) {
      // An imported commit may name a state that another transaction of the backup consumed.
      Digest own = transaction.id().hash();
      conflicts.removeIf(each -> each.consumer().equals(own));
      if (conflicts.isEmpty()) {
        return NotaryWire.Status.REPEATED.alone();
      }
    }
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
    commits.add(id, new Commits.Committed(content, now));
    commits.consume(id, transaction.inputs());
    countBytes();
    return NotaryWire.Status.COMMITTED.alone();
  }

  private boolean charge(UUID client, long cost) {
    long total = used + cost;
    refusedAt = total > quotas.states() ? total : 0;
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
    Digest consumer = commits.consumerOf(state);
    return consumer == null ? null : new TxId(consumer).hash();
  }

  private byte[] consumer(StateRef state) {
    Digest consumer = consumerHash(state);
    return consumer == null
        ? NotaryWire.Status.NOT_FOUND.alone()
        : NotaryWire.Status.FOUND.start().digest(consumer).toByteArray();
  }

  private byte[] commitTime(Digest id) {
    Commits.Committed found = commits.find(id);
    return found == null
        ? NotaryWire.Status.NOT_FOUND.alone()
        : NotaryWire.Status.FOUND.start().i64(found.timeMicros()).toByteArray();
  }

  private void countBytes() {
    bytes = commits.transactions() * TRANSACTION_BYTES + commits.states() * STATE_BYTES;
  }

  @Override
  public Snapshot snapshot() {
    Encoder head = new Encoder().u8(NotaryWire.FORMAT).u8(serial == 0 ? VERSION : MANAGED_VERSION);
    if (serial > 0) {
      Encoder managed = quotas.encodeTo(new Encoder().i64(serial));
      hold.encodeTo(managed);
      head.i32(managed.length()).raw(managed.toByteArray());
    }
    head.i64(used);
    usedBy.values().forEach(head::i64);
    Snapshot rows = commits.snapshot();
    return out -> {
      out.write(head.toByteArray());
      rows.writeTo(out);
    };
  }

  @Override
  public void restore(InputStream stream) throws IOException {
    DataInputStream in = new DataInputStream(stream);
    int version = in.read() == NotaryWire.FORMAT ? in.read() : -1;
    if (version != VERSION && version != MANAGED_VERSION) {
      throw new IOException("this is not the snapshot of a notary, or one of a newer release");
    }
    restoreManaged(in, version == MANAGED_VERSION);
    used = in.readLong();
    // The managers may have lowered the quota, and imports ignore it.
    long maxRows = serial == 0 ? quotas.states() : used;
    for (Map.Entry<UUID, Long> client : usedBy.entrySet()) {
      client.setValue(in.readLong());
    }
    commits.restore(in, maxRows);
    countBytes();
  }

  private void restoreManaged(DataInputStream stream, boolean inSnapshot) throws IOException {
    int length = inSnapshot ? stream.readInt() : RestoreHold.BYTES;
    if (length < 0 || length > MAX_MANAGED_BYTES) {
      throw new IOException("the notary's snapshot has " + length + " bytes of limits");
    }
    Decoder in =
        new Decoder(
            inSnapshot ? stream.readNBytes(length) : new byte[length], CodecLimits.DEFAULTS);
    try {
      serial = inSnapshot ? in.i64() : 0;
      setQuotas(inSnapshot ? NotaryParameters.decode(in) : firstQuotas);
      hold.restore(in);
      in.end();
    } catch (DecodeException e) {
      throw new IOException(
          "the limits in the notary's snapshot are invalid: " + e.getMessage(), e);
    }
  }

  @Override
  public long stateBytes() {
    return bytes;
  }

  /** What the quota allows at most: one transaction for each state. */
  @Override
  public OptionalLong quotaBytes() {
    return OptionalLong.of(quotas.states() * BYTES_PER_STATE);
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
                + " states; 'lockstep notary limits' raises that");
  }

  @Override
  public List<ServiceCondition> conditions(Group group) {
    if (hold.holdsNow()) {
      return List.of(
          ServiceCondition.degraded(
              "the notary was restored from a backup, and commits nothing",
              "Have its managers run 'lockstep notary resume'."));
    }
    return Math.max(used + 1, refusedAt) > quotas.states()
        ? List.of(
            ServiceCondition.degraded(
                "the notary is too full for its last or next commit", quotaRemedy()))
        : List.of();
  }

  @Override
  public String quotaRemedy() {
    return "Raise the quota with 'lockstep notary limits DIR --states N'.";
  }
}
