package dev.lockstep.apps.secret;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.lockstep.api.CallKind;
import dev.lockstep.api.DirectQueries;
import dev.lockstep.api.LedgerReserve;
import dev.lockstep.api.MessageContext;
import dev.lockstep.api.Need;
import dev.lockstep.api.ServiceCondition;
import dev.lockstep.api.ServiceHealth;
import dev.lockstep.api.ServiceHost;
import dev.lockstep.api.VersionedService;
import dev.lockstep.apps.secret.SecretException.Reason;
import dev.lockstep.crypto.Hpke;
import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.services.command.ByteReader;
import dev.lockstep.services.command.ByteWriter;
import dev.lockstep.services.command.RefusedException;
import dev.lockstep.services.command.Status;
import dev.lockstep.services.command.StoredQuotaService;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Keeps encrypted secrets, their access lists and their histories. {@link SecretClient} calls it. A
 * replica never executes it tentatively, and gives no share from an unverified state, because it
 * answers {@link DirectQueries}.
 */
@NullMarked
public final class SecretService extends StoredQuotaService
    implements DirectQueries, VersionedService, ServiceHealth, LedgerReserve {
  /** The newest version. {@link SecretRule} says what each one changes. */
  public static final int VERSION = 2;

  /** The right to create the names under a prefix. */
  public static final String CREATE = "create";

  /** The right to see what is public of other clients' secrets. */
  public static final String LIST = "list";

  private static final int MAX_APPROVAL_BYTES = 8 << 10;
  private static final Set<Operation> NAMELESS =
      Set.of(
          Operation.LIST,
          Operation.PROTECTIONS,
          Operation.RESUME,
          Operation.RESUMED,
          Operation.DECIDE,
          Operation.RULES);

  /** What a writer says of its write. Clients of release 0.4 say nothing. */
  private record Intent(
      boolean isStated, boolean isReshare, boolean lowersThreshold, boolean isNewValue) {
    static final Intent UNSTATED = new Intent(false, false, false, false);
  }

  private final Records records;
  private final ShareQueries shares;
  private final ServiceHost host;

  // What other threads may know of the store.
  private volatile ShareCensus census = new ShareCensus();
  private volatile Bytes resumed = Bytes.EMPTY;

  /** Called by the replica. */
  public SecretService(ServiceHost host) {
    super(host, Operation.FORMAT, "secret");
    this.host = host;
    records = new Records(host.store());
    shares = new ShareQueries(host, records);
  }

  @Override
  public int version() {
    return VERSION;
  }

  @Override
  public void restore(InputStream in) throws IOException {
    super.restore(in);
    ShareCensus counted = new ShareCensus();
    records.forEachInfo(counted::add);
    census = counted;
    resumed = new Bytes(records.resumed());
  }

  @Override
  public List<ServiceCondition> conditions(Group group) {
    List<ServiceCondition> all = new ArrayList<>();
    if (!resumed.equals(new Bytes(host.generation()))) {
      all.add(
          ServiceCondition.degraded(
              "the store was restored from a backup, and gives no value",
              "Have its managers check 'lockstep secret list', and run 'lockstep secret resume'."));
    }
    all.addAll(census.conditions(group));
    return all;
  }

  @Override
  public OptionalInt spareMembers(Group group) {
    return census.spare(group);
  }

  @Override
  public byte @Nullable [] answer(byte[] query, MessageContext context) {
    return shares.answer(query, context.client());
  }

  @Override
  public List<Need> needs(byte[] command, CallKind kind) {
    // A member's key is public, and a share needs a recorded read.
    return kind == CallKind.DIRECT
        ? List.of(Need.someKey(Need.READ).or(Need.someKey(Need.WRITE)).or(Need.someKey(CREATE)))
        : super.needs(command, kind);
  }

  /** A secret's owners and readers are checked besides. */
  @Override
  protected List<Need> needs(int operation, ByteReader fields, CallKind kind)
      throws RefusedException {
    if (operation >= Operation.values().length) {
      return kind.defaultNeeds();
    }
    String name = fields.string(SecretInfo.MAX_NAME_BYTES);
    Need read = on(name, Need.READ).or(on(name, CREATE));
    Need write = on(name, Need.WRITE).or(on(name, CREATE));
    return switch (Operation.values()[operation]) {
      case READ -> List.of(read);
      case PUT, WRITE, DELETE, GRANT, REVOKE -> List.of(write);
      case DESCRIBE, HISTORY, EVENTS, REFUSALS, CREATION ->
          List.of(read.or(write).or(on(name, LIST)));
      case LIST, PROTECTIONS -> List.of(Need.all(LIST));
      case RESUME, RESUMED, DECIDE, RULES -> List.of();
    };
  }

  private static Need on(String name, String right) {
    return Need.key(right, name.getBytes(UTF_8));
  }

  @Override
  protected void execute(int number, ByteReader command, MessageContext context, ByteWriter reply)
      throws RefusedException {
    if (number >= Operation.values().length
        || !Operation.values()[number].isIn(context.serviceVersion())) {
      throw unknownOperation(number);
    }
    Operation operation = Operation.values()[number];
    if (operation.isOrdered()) {
      mustBeOrdered(context.isOrdered());
    }
    String name = command.string(SecretInfo.MAX_NAME_BYTES);
    try {
      require(SecretInfo.isName(name) || NAMELESS.contains(operation), name, Reason.INVALID_NAME);
      switch (operation) {
        case PUT -> put(name, Intent.UNSTATED, command, context);
        case WRITE -> {
          put(
              name,
              new Intent(true, command.flag(), command.flag(), command.flag()),
              command,
              context);
          reply.flag(true);
        }
        case DECIDE -> {
          boolean isValid = decide(name, command, context);
          reply.flag(true).flag(isValid);
        }
        case RULES -> {
          command.end();
          records.rules().writeTo(reply.flag(true));
        }
        case DELETE -> delete(name, command, context);
        case GRANT, REVOKE -> changeAccess(operation, name, command, context);
        case READ -> read(name, command, context, reply);
        case RESUME -> resume(command, reply);
        case RESUMED -> {
          command.end();
          reply.flag(true).bytes(records.resumed());
        }
        case PROTECTIONS -> {
          command.end();
          records.protections(name, reply.flag(true));
        }
        case DESCRIBE, LIST, HISTORY, EVENTS, REFUSALS, CREATION ->
            describe(operation, name, command, context, reply);
      }
      if (operation != Operation.READ && operation.compareTo(Operation.RESUME) < 0) {
        reply.flag(true);
      }
    } catch (SecretException e) {
      if (operation == Operation.PUT && e.reason().compareTo(Reason.HELD) > 0) {
        // Its client may not know the reason's number.
        throw new RefusedException(
            Status.MALFORMED,
            e.reason() == Reason.MAY_NOT_CREATE
                ? "This client may not create such a name."
                : "The threshold would be too low; use a client of release 0.5 or later.");
      }
      reply.flag(false).u8(e.reason().ordinal());
    }
  }

  /** The same operations that a full quota lets pass. */
  @Override
  protected boolean mayUseReserve(int operation, ByteReader fields) throws RefusedException {
    if (operation >= Operation.values().length) {
      return super.mayUseReserve(operation, fields);
    }
    return switch (Operation.values()[operation]) {
      case READ,
          DELETE,
          REVOKE,
          RESUME,
          DESCRIBE,
          LIST,
          HISTORY,
          RESUMED,
          DECIDE,
          RULES,
          EVENTS,
          REFUSALS,
          CREATION,
          PROTECTIONS ->
          true;
      case PUT, GRANT, WRITE -> false;
    };
  }

  /**
   * A full ledger must not keep anybody's access alive. Reads can be repeated without end, so they
   * get only the reserve.
   */
  @Override
  public Claim claim(byte[] command, MessageContext context) {
    if (!mayUseReserve(command)) {
      return Claim.NONE;
    }
    try {
      return endsAccess(new ByteReader(command), context.client()) ? Claim.ALWAYS : Claim.RESERVE;
    } catch (RefusedException malformed) {
      return Claim.RESERVE;
    }
  }

  /** Whether it is a revocation or a deletion that will succeed, and so cannot be repeated. */
  private boolean endsAccess(ByteReader command, UUID client) throws RefusedException {
    command.u8(); // the format
    int operation = command.u8();
    if (operation != Operation.REVOKE.ordinal() && operation != Operation.DELETE.ordinal()) {
      return false;
    }
    SecretInfo info = records.info(command.string(SecretInfo.MAX_NAME_BYTES));
    UUID subject = operation == Operation.REVOKE.ordinal() ? command.client() : null;
    command.end();
    if (info == null || !info.owners().contains(client)) {
      return false;
    }
    return subject == null
        ? !info.isDeleted()
        : info.mayRead(subject) && !without(info.owners(), subject).isEmpty();
  }

  private static void require(boolean condition, String name, Reason reason) {
    if (!condition) {
      throw new SecretException(name, reason);
    }
  }

  /** A secret that exists or did. Its name stays with its owners, and its history stays too. */
  private SecretInfo known(String name) throws RefusedException {
    SecretInfo info = records.info(name);
    if (info == null) {
      throw new SecretException(name, Reason.UNKNOWN);
    }
    return info;
  }

  private SecretInfo owned(String name, UUID client) throws RefusedException {
    SecretInfo info = known(name);
    require(info.owners().contains(client), name, Reason.NOT_AN_OWNER);
    return info;
  }

  private void put(String name, Intent intent, ByteReader command, MessageContext context)
      throws RefusedException {
    long version = command.i64();
    Envelope envelope = Envelope.read(command);
    List<UUID> granted = SecretInfo.readClients(command);
    command.end();
    require(granted.size() <= SecretInfo.MAX_CLIENTS, name, Reason.TOO_MANY_CLIENTS);
    UUID client = context.client();
    SecretInfo stored = records.info(name);
    boolean isFree = stored == null || stored.owners().isEmpty();
    SecretInfo before =
        isFree
            ? new SecretInfo(
                name,
                stored == null ? 0 : stored.version(),
                0,
                0,
                List.of(),
                List.of(client),
                List.of())
            : owned(name, client);
    require(!isFree || context.allows(on(name, CREATE)), name, Reason.MAY_NOT_CREATE);
    long next = context.nextNumber(before.version());
    if (version != next && version == before.version() + 1) {
      throw new RefusedException(
          Status.MALFORMED,
          "After a restore, the first write of each secret needs a client of release 0.7 or later.");
    }
    require(version == next, name, Reason.CHANGED);
    if (SecretRule.GUARDED_THRESHOLDS.holdsUnder(context.serviceVersion())) {
      checkWrite(before, isFree, intent, envelope, context);
    }
    Event.Kind kind = intent.isReshare ? Event.Kind.RESHARE : Event.Kind.PUT;
    SecretInfo after =
        withinLimit(
            new SecretInfo(
                name,
                version,
                envelope.valueBytes(),
                envelope.threshold(),
                envelope.holders(),
                before.owners(),
                joined(before.readers(), granted)));
    Records.Content content = new Records.Content(client, envelope);
    Protection protection =
        intent.isReshare
            ? records.protection(before).afterReshare(after)
            : records.protection(before).afterPut(after, intent.isNewValue);
    long added =
        growthOf(() -> {
          putInfo(protection, context);
          records.setContent(name, content);
          logPut(before, after, kind, isFree, context);
        });
    changeInSteps(
        added - records.costOfReads(name, SecretService::costOf),
        () -> {
          putInfo(protection, context);
          records.replace(name, content);
          logPut(before, after, kind, isFree, context);
        });
    census.replace(before, after);
  }

  private void putInfo(Protection protection, MessageContext context) {
    records.put(protection.info());
    if (SecretRule.GUARDED_THRESHOLDS.holdsUnder(context.serviceVersion())) {
      records.put(protection);
    }
  }

  private void checkWrite(
      SecretInfo before, boolean isFree, Intent intent, Envelope envelope, MessageContext context)
      throws RefusedException {
    UUID client = context.client();
    String name = before.name();
    require(!intent.isReshare || !before.isDeleted(), name, Reason.CHANGED);
    require(
        !isFree || context.permissionsOrNull() != null || records.rules().allows(name, client),
        name,
        Reason.MAY_NOT_CREATE);
    require(
        envelope.threshold()
            >= Math.max(
                SecretInfo.LEAST_THRESHOLD, intent.lowersThreshold ? 0 : before.threshold()),
        name,
        Reason.LOW_THRESHOLD);
    // An earlier client takes the writer of the first event for the creator.
    require(
        intent.isStated
            || isFree
            || records.recreation(name).map(Event::client).orElse(client).equals(client),
        name,
        Reason.CREATED_BY_ANOTHER);
  }

  private void logPut(
      SecretInfo before,
      SecretInfo after,
      Event.Kind kind,
      boolean isFree,
      MessageContext context) {
    long event = records.log(after, kind, context, context.client());
    if (isFree && event > 0) {
      records.markRecreated(after.name(), event);
    }
    after.readers().stream()
        .filter(reader -> !before.mayRead(reader))
        .forEach(reader -> records.log(after, Event.Kind.GRANT_READER, context, reader));
  }

  private void delete(String name, ByteReader command, MessageContext context)
      throws RefusedException {
    command.end();
    SecretInfo info = owned(name, context.client());
    require(!info.isDeleted(), name, Reason.UNKNOWN);
    erase(info, info.owners(), Event.Kind.DELETE, context);
  }

  /** The version rises, so that a write which began before fails. */
  private void erase(SecretInfo info, List<UUID> owners, Event.Kind kind, MessageContext context)
      throws RefusedException {
    String name = info.name();
    long version =
        SecretRule.COUNTED_DELETIONS.holdsUnder(context.serviceVersion())
            ? context.nextNumber(info.version())
            : info.version();
    changeInSteps(
        0,
        () -> {
          records.put(new SecretInfo(name, version, 0, 0, List.of(), owners, List.of()));
          records.replace(name, null);
          records.log(info, kind, context, context.client());
        });
    census.remove(info);
  }

  private void changeAccess(
      Operation operation, String name, ByteReader command, MessageContext context)
      throws RefusedException {
    UUID subject = command.client();
    Event.Kind kind =
        operation == Operation.REVOKE
            ? Event.Kind.REVOKE
            : command.flag() ? Event.Kind.GRANT_OWNER : Event.Kind.GRANT_READER;
    command.end();
    SecretInfo before = owned(name, context.client());
    require(kind != Event.Kind.GRANT_READER || !before.isDeleted(), name, Reason.UNKNOWN);
    require(
        kind != Event.Kind.GRANT_READER || !before.owners().contains(subject),
        name,
        Reason.IS_AN_OWNER);
    require(kind != Event.Kind.REVOKE || before.mayRead(subject), name, Reason.NOT_LISTED);
    List<UUID> one = List.of(subject);
    SecretInfo after =
        withinLimit(
            switch (kind) {
              case GRANT_OWNER -> before.with(joined(before.owners(), one), before.readers());
              case GRANT_READER -> before.with(before.owners(), joined(before.readers(), one));
              default ->
                  before.with(
                      without(before.owners(), subject), without(before.readers(), subject));
            });
    require(!after.owners().isEmpty(), name, Reason.LAST_OWNER);
    Writes writes =
        () -> {
          records.put(after);
          records.log(after, kind, context, subject);
        };
    if (kind == Event.Kind.REVOKE) {
      changeBeyondQuota(writes);
    } else if (!after.equals(before)) {
      change(writes);
    }
  }

  private static SecretInfo withinLimit(SecretInfo info) {
    require(
        info.owners().size() + info.readers().size() <= SecretInfo.MAX_CLIENTS,
        info.name(),
        Reason.TOO_MANY_CLIENTS);
    return info;
  }

  private static List<UUID> joined(List<UUID> some, List<UUID> others) {
    return Stream.concat(some.stream(), others.stream()).toList();
  }

  private static List<UUID> without(List<UUID> clients, UUID one) {
    return clients.stream().filter(each -> !each.equals(one)).toList();
  }

  private void read(String name, ByteReader command, MessageContext context, ByteWriter reply)
      throws RefusedException {
    byte[] oneTimeKey = command.bytes(Hpke.KEY_BYTES);
    command.end();
    if (oneTimeKey.length != Hpke.KEY_BYTES) {
      throw new RefusedException(Status.MALFORMED, "The one-time key is too short.");
    }
    SecretInfo info = known(name);
    Records.Content content = records.content(name);
    if (content == null) {
      throw new SecretException(name, Reason.UNKNOWN);
    }
    if (!info.mayRead(context.client())
        && SecretRule.RECORDED_REFUSALS.holdsUnder(context.serviceVersion())) {
      changeBeyondQuota(() -> records.logRefusal(info, context));
    }
    require(info.mayRead(context.client()), name, Reason.NOT_A_READER);
    changeBeyondQuota(() -> records.logRead(info, context, oneTimeKey));
    content.writeTo(info.writeTo(reply.flag(true)));
  }

  private boolean decide(String name, ByteReader command, MessageContext context)
      throws RefusedException {
    SecretDecision decision = SecretDecision.read(name, command);
    byte[] approval = command.bytes(MAX_APPROVAL_BYTES);
    command.end();
    if (context.permissionsOrNull() != null
        && (decision.kind() == SecretDecision.Kind.RESERVE
            || decision.kind() == SecretDecision.Kind.RELEASE)) {
      throw new RefusedException(
          Status.MALFORMED, "The access policy names the creators; see 'lockstep grant'.");
    }
    if (decision.serial() != records.rules().serial() + 1
        || !isApproved(decision.statement(), approval)) {
      return false;
    }
    CreationRules next = records.rules().after(decision);
    require(next.creators().size() <= CreationRules.MAX_PREFIXES, name, Reason.TOO_MANY_RULES);
    if (decision.kind() == SecretDecision.Kind.DISCARD) {
      erase(subjectOf(decision), List.of(), Event.Kind.DISCARD, context);
    } else if (decision.kind() == SecretDecision.Kind.PROMOTE) {
      SecretInfo info = subjectOf(decision);
      require(decision.clients().stream().allMatch(info::mayRead), name, Reason.NOT_LISTED);
      changeBeyondQuota(() -> {
        records.put(info.with(joined(info.owners(), decision.clients()), info.readers()));
        decision.clients().forEach(each -> records.log(info, Event.Kind.PROMOTE, context, each));
      });
    }
    changeBeyondQuota(() -> records.setRules(next));
    return true;
  }

  private SecretInfo subjectOf(SecretDecision decision) throws RefusedException {
    SecretInfo info = known(decision.name());
    require(info.version() == decision.version(), info.name(), Reason.CHANGED);
    return info;
  }

  private void resume(ByteReader command, ByteWriter reply) throws RefusedException {
    Resumption resumption = Resumption.read(command);
    byte[] approval = command.bytes(MAX_APPROVAL_BYTES);
    command.end();
    boolean isValid = isApproved(resumption.statement(), approval);
    if (isValid) {
      changeBeyondQuota(() -> records.resume(resumption));
      resumed = new Bytes(records.resumed());
    }
    reply.flag(true).flag(isValid);
  }

  private void describe(
      Operation operation,
      String name,
      ByteReader command,
      MessageContext context,
      ByteWriter reply)
      throws RefusedException {
    long from = operation == Operation.DESCRIBE || operation == Operation.LIST ? 0 : command.i64();
    command.end();
    if (operation == Operation.LIST) {
      records.list(name, reply.flag(true));
      return;
    }
    SecretInfo info = known(name);
    require(
        info.mayRead(context.client()) || context.allows(on(name, LIST).or(on(name, CREATE))),
        name,
        Reason.NOT_A_READER);
    reply.flag(true);
    switch (operation) {
      case HISTORY -> records.firstHistory(name, from, reply);
      case EVENTS -> records.history(name, from, reply);
      case REFUSALS -> records.refusals(name, reply);
      case CREATION -> records.creation(name, reply);
      default -> info.writeTo(reply);
    }
  }
}
