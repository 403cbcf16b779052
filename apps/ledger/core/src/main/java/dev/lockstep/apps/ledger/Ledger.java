package dev.lockstep.apps.ledger;

import dev.lockstep.api.AccessControlled;
import dev.lockstep.api.Attesting;
import dev.lockstep.api.BatchExecutable;
import dev.lockstep.api.CallKind;
import dev.lockstep.api.DirectQueries;
import dev.lockstep.api.DiskReserve;
import dev.lockstep.api.Executable;
import dev.lockstep.api.ManagedService;
import dev.lockstep.api.MessageContext;
import dev.lockstep.api.Need;
import dev.lockstep.api.Recoverable;
import dev.lockstep.api.Replier;
import dev.lockstep.api.RequestVerifier;
import dev.lockstep.api.ServiceCondition;
import dev.lockstep.api.ServiceHealth;
import dev.lockstep.api.ServiceHost;
import dev.lockstep.api.ServiceWarnings;
import dev.lockstep.api.ServiceWrapper;
import dev.lockstep.api.Snapshot;
import dev.lockstep.api.TimedService;
import dev.lockstep.protocol.replica.kernel.Outbox;
import dev.lockstep.protocol.view.Organisation;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Wraps a service so that each ordered call becomes an entry of a Merkle tree, whose heads the
 * group attests. Clients of the inner service work unchanged. All replicas of a group must have the
 * wrapper from its first command on.
 *
 * <pre>{@code
 * ServiceReplica.hosting(directory, host -> Ledger.around(host, new Counter())).start();
 * }</pre>
 */
@NullMarked
public sealed class Ledger
    implements BatchExecutable,
        Recoverable,
        Replier,
        DirectQueries,
        Attesting,
        ManagedService,
        ServiceWrapper,
        ServiceWarnings,
        ServiceHealth,
        DiskReserve,
        AccessControlled,
        TimedService,
        AutoCloseable {
  /**
   * The parameter that names the first clients with the right {@link #AUDIT}, or says {@code all}.
   */
  public static final String AUDITORS = "ledger.auditors";

  /** The right to read all commands. */
  public static final String AUDIT = "audit";

  /** The right to read all entries and get their receipts. */
  public static final String RECEIPT = "receipt";

  /** The right to commit at a notary, whose answer is a receipt. */
  public static final String COMMIT = "commit";

  /** Entries show who called when, whatever the key was. So a right on some keys is not enough. */
  private static final List<Need> FOR_ENTRIES =
      List.of(Need.all(RECEIPT).or(Need.all(Need.READ)).or(Need.all(AUDIT)).or(Need.all(COMMIT)));

  private static final List<Need> FOR_ROOM =
      List.of(Need.someKey(Need.WRITE).or(Need.all(COMMIT)).or(Need.role(Organisation.OWNER)));

  private final Executable service;
  private final Recoverable state;
  private final InnerService inner;
  private final Journal journal;
  private final ArchiveLimit limit;
  private final AuditorList auditors;
  private volatile Approvals approvals = (statement, approval) -> false;

  /** What the inner replier pushed in the current batch, by the position of the command. */
  private final Map<Integer, List<Consumer<Outbox>>> pushes = new HashMap<>();

  private Ledger(ServiceHost host, Executable service, Recoverable state) {
    this.service = service;
    this.state = state;
    checkParameters(host.parameters());
    auditors = new AuditorList(LedgerAuditors.initial(host.parameters()));
    limit = new ArchiveLimit(LedgerQuota.initial(host.parameters()));
    inner = new InnerService(service);
    journal = new Journal(host);
    host.runInBackground(journal::keepComplete);
  }

  /**
   * Wraps a service. The result is a {@link RequestVerifier} only if the service is one.
   *
   * @throws IllegalArgumentException as {@link #checkParameters} does
   */
  public static <S extends Executable & Recoverable> Ledger around(ServiceHost host, S service) {
    return service instanceof RequestVerifier
        ? new Verifying(host, service, service)
        : new Ledger(host, service, service);
  }

  /**
   * Checks the parameters whose names start with {@code ledger.}.
   *
   * @throws IllegalArgumentException with one sentence
   */
  public static void checkParameters(Map<String, String> parameters) {
    List<String> known = List.of(AUDITORS, LedgerQuota.PARAMETER);
    for (String name : parameters.keySet()) {
      if (name.startsWith("ledger.") && !known.contains(name)) {
        throw new IllegalArgumentException(
            "there is no parameter " + name + "; a ledger has " + String.join(" and ", known));
      }
    }
    auditors(parameters);
    LedgerQuota.initial(parameters);
  }

  /** The clients that a group's parameters name as its first auditors. Throws as the check does. */
  public static Predicate<UUID> auditors(Map<String, String> parameters) {
    return LedgerAuditors.initial(parameters)::includes;
  }

  /** Whether bytes that a service's {@link RequestVerifier} sees are the append of a hash. */
  public static boolean isAppend(byte[] command) {
    return Operation.of(command) == Operation.APPEND;
  }

  /** Bytes that are no operation for this kind of call go to the service, which is asked then. */
  @Override
  public List<Need> needs(byte[] command, CallKind kind) {
    Operation operation = Operation.of(command);
    if (operation == null || !operation.isCalledAs(kind)) {
      return serviceNeeds(command, kind);
    }
    return switch (operation) {
      case CALL -> serviceNeeds(Operation.argument(command), kind);
      case NAMED_CALL ->
          Stream.concat(
                  serviceNeeds(Operation.argument(command), kind).stream(), FOR_ENTRIES.stream())
              .toList();
      case APPEND ->
          service instanceof Admission ? serviceNeeds(command, kind) : kind.defaultNeeds();
      case HEAD, TILE, FRONTIER, OPENINGS, OWN_COMMAND -> FOR_ENTRIES;
      case COMMANDS, AUDITORS -> List.of(Need.all(AUDIT));
      case SIZE, COMPLETE, QUOTA, SET_QUOTA, SET_AUDITORS -> List.of();
    };
  }

  /** An ordered call takes room, also if it needs no right, unless the service turns it away. */
  private List<Need> serviceNeeds(byte[] command, CallKind kind) {
    List<Need> needs = AccessControlled.of(service, command, kind);
    return kind == CallKind.ORDERED && needs.isEmpty() && !(service instanceof Admission)
        ? FOR_ROOM
        : needs;
  }

  @Override
  public byte[][] executeOrdered(byte[][] commands, List<MessageContext> contexts) {
    List<byte[]> replies = new ArrayList<>();
    executeOrdered(commands, contexts, replies::add);
    return replies.toArray(byte[][]::new);
  }

  @Override
  public void executeOrdered(
      byte[][] commands, List<MessageContext> contexts, Consumer<byte[]> replies) {
    if (commands.length == 0) {
      return;
    }
    pushes.clear();
    LedgerBatch batch =
        new LedgerBatch(inner, journal, limit, auditors, approvals, this::outbox, replies);
    for (int i = 0; i < commands.length; i++) {
      batch.add(commands[i], contexts.get(i));
    }
    batch.finish();
  }

  @Override
  public long nextDeadlineMicros() {
    return service instanceof TimedService timed ? timed.nextDeadlineMicros() : NEVER;
  }

  /** The entry is made even in a full ledger, because no later command may overtake a deadline. */
  @Override
  public void onDeadline(MessageContext context, Outbox outbox) {
    NewEntries entry = new NewEntries(journal);
    entry.add(Entry.Kind.CALL, context, new byte[0]);
    entry.appendToJournal(context.instance());
    ((TimedService) service).onDeadline(context, outbox);
  }

  private Outbox outbox(MessageContext context) {
    return (client, message) ->
        pushes
            .computeIfAbsent(context.position(), any -> new ArrayList<>())
            .add(outbox -> outbox.push(client, message));
  }

  @Override
  public byte[] reply(MessageContext context, byte[] command, byte[] result, Outbox outbox) {
    if (!pushes.isEmpty()) {
      pushes.getOrDefault(context.position(), List.of()).forEach(push -> push.accept(outbox));
      pushes.remove(context.position());
    }
    return result;
  }

  @Override
  public byte[] executeUnordered(byte[] command, MessageContext context) {
    Operation operation = Operation.of(command);
    if (operation == Operation.SIZE) {
      return LedgerBatch.withNumber(journal.size(), new byte[0]);
    } else if (operation == Operation.QUOTA) {
      return limit.describe(journal.usedBytes());
    } else if (operation == Operation.CALL) {
      return LedgerBatch.withNumber(
          Operation.NO_ENTRY, inner.query(Operation.argument(command), context));
    }
    return inner.query(command, context);
  }

  @Override
  public byte @Nullable [] answer(byte[] query, MessageContext context) {
    Operation operation = Operation.of(query);
    if (operation == null) {
      return service instanceof DirectQueries direct ? direct.answer(query, context) : null;
    }
    return switch (operation) {
      case TILE -> tile(Operation.number(query, 0), Operation.number(query, 1));
      case FRONTIER -> at(Operation.number(query, 0), Tree::frontierAt);
      case COMMANDS ->
          DirectQueries.isFromPeer(context) || isAuditor(context)
              ? journal.commands(Operation.number(query, 0), Operation.number(query, 1))
              : null;
      case COMPLETE -> new byte[] {(byte) (journal.hasAll(Operation.number(query, 0)) ? 1 : 0)};
      case OPENINGS ->
          journal.openings(
              Operation.number(query, 0),
              isAuditor(context) ? any -> true : context.client()::equals);
      case OWN_COMMAND -> journal.ownCommand(Operation.number(query, 0), context.client());
      default -> null;
    };
  }

  private boolean isAuditor(MessageContext context) {
    return context.permissionsOrNull() == null
        ? auditors.current().includes(context.client())
        : context.allows(Need.all(AUDIT));
  }

  private byte @Nullable [] tile(long level, long index) {
    boolean isFull =
        level >= 0
            && level < Frontier.LEVELS
            && index >= 0
            && index < Tile.lastIndex((int) level, journal.size());
    return isFull ? journal.read(tree -> tree.tile((int) level, index).items(Tile.WIDTH)) : null;
  }

  private byte @Nullable [] at(long size, BiFunction<Tree, Long, byte[]> reading) {
    return size < 0 || size > journal.size()
        ? null
        : journal.read(tree -> reading.apply(tree, size));
  }

  @Override
  public @Nullable Statement attest(byte[] query, MessageContext context) {
    if (Operation.of(query) == Operation.HEAD) {
      long size = Operation.number(query, 0);
      byte[] root = at(size, Tree::root);
      return root == null || !journal.prepareToSign(size) ? null : TreeHead.statement(size, root);
    }
    Statement stated = service instanceof Attesting own ? own.attest(query, context) : null;
    if (stated != null && stated.topic().equals(TreeHead.TOPIC)) {
      throw new IllegalStateException("the topic '" + TreeHead.TOPIC + "' is the ledger's own");
    }
    return stated != null && journal.prepareToSign(journal.size()) ? stated : null;
  }

  @Override
  public boolean attestsOnlyReplies() {
    return !(service instanceof Attesting own) || own.attestsOnlyReplies();
  }

  @Override
  public Snapshot snapshot() {
    LedgerAuditors named = auditors.current();
    byte[] shares = limit.shares().encode();
    Journal.State own = journal.state(snapshotVersion());
    Snapshot quota = limit.snapshot();
    Snapshot rest = state.snapshot();
    Thread executing = Thread.currentThread();
    return new Snapshot() {
      @Override
      public void writeTo(OutputStream out) throws IOException {
        if (!Thread.currentThread().equals(executing)) {
          journal.awaitReplay();
        }
        journal.sync(); // the log is truncated behind this checkpoint, and cannot rewrite it then
        own.writeTo(out);
        quota.writeTo(out);
        if (own.version() >= Journal.VERSION_WITH_AUDITORS) {
          out.write(named.encode());
        }
        if (own.version() >= Journal.VERSION_WITH_SHARES) {
          out.write(shares);
        }
        rest.writeTo(out);
      }

      @Override
      public void close() {
        rest.close();
      }
    };
  }

  /** The oldest that holds the state, so that earlier releases write the same bytes. */
  private int snapshotVersion() {
    if (!limit.shares().isEmpty()) {
      return Journal.VERSION_WITH_SHARES;
    }
    return auditors.current().serial() > 0 ? Journal.VERSION_WITH_AUDITORS : Journal.VERSION;
  }

  @Override
  public void restore(InputStream in) throws IOException {
    Journal.State own = Journal.State.read(in);
    journal.restore(own);
    limit.restore(in);
    auditors.restore(in, own.version() >= Journal.VERSION_WITH_AUDITORS);
    limit.shares().restore(in, own.version() >= Journal.VERSION_WITH_SHARES);
    state.restore(in);
  }

  @Override
  public void onUnverified() {
    journal.setVerified(false);
    state.onUnverified();
  }

  @Override
  public void onVerified() {
    journal.setVerified(true);
    state.onVerified();
  }

  @Override
  public void setApprovals(Approvals approvals) {
    this.approvals = approvals;
    if (service instanceof ManagedService managed) {
      managed.setApprovals(approvals);
    }
  }

  @Override
  public boolean mayUseReserve(byte[] command) {
    Operation operation = Operation.of(command, approvals.rulesVersion());
    if (operation == null) {
      return serviceMayUseReserve(command);
    }
    return switch (operation) {
      case CALL, NAMED_CALL -> serviceMayUseReserve(Operation.argument(command));
      case SIZE, QUOTA, SET_QUOTA, AUDITORS, SET_AUDITORS -> true;
      case APPEND, HEAD, TILE, FRONTIER, COMMANDS, COMPLETE, OPENINGS, OWN_COMMAND -> false;
    };
  }

  private boolean serviceMayUseReserve(byte[] command) {
    return service instanceof DiskReserve own && own.mayUseReserve(command);
  }

  @Override
  public Executable inner() {
    return service;
  }

  @Override
  public List<String> warnings() {
    List<String> all = new ArrayList<>(journal.warnings());
    all.addAll(limit.warnings(journal.usedBytes()));
    if (service instanceof ServiceWarnings own) {
      all.addAll(own.warnings());
    }
    return all;
  }

  @Override
  public List<ServiceCondition> conditions(Group group) {
    return limit.isFull(journal.usedBytes())
        ? List.of(
            ServiceCondition.degraded(
                "the ledger is too full for its last or next ordered call",
                "Raise its quota with 'lockstep ledger quota'."))
        : List.of();
  }

  /** Closes the archive of a ledger that a test calls directly. A replica does not need this. */
  @Override
  public void close() throws IOException {
    journal.close();
  }

  private static final class Verifying extends Ledger implements RequestVerifier {
    Verifying(ServiceHost host, Executable service, Recoverable state) {
      super(host, service, state);
    }

    /** The service's verifier also decides who may append: it sees the operation as it is. */
    @Override
    public boolean isValid(UUID client, byte[] command) {
      Operation operation = Operation.of(command, super.approvals.rulesVersion());
      return operation == Operation.SIZE
          || operation == Operation.AUDITORS
          || operation == Operation.SET_AUDITORS
          || operation == Operation.QUOTA
          || operation == Operation.SET_QUOTA
          || ((RequestVerifier) inner())
              .isValid(
                  client,
                  operation == Operation.CALL || operation == Operation.NAMED_CALL
                      ? Operation.argument(command)
                      : command);
    }
  }
}
