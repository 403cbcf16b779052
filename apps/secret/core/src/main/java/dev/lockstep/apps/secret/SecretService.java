package dev.lockstep.apps.secret;

import dev.lockstep.api.DirectQueries;
import dev.lockstep.api.MessageContext;
import dev.lockstep.api.ServiceHost;
import dev.lockstep.apps.secret.SecretException.Reason;
import dev.lockstep.services.command.ByteReader;
import dev.lockstep.services.command.ByteWriter;
import dev.lockstep.services.command.RefusedException;
import dev.lockstep.services.command.Status;
import dev.lockstep.services.command.StoredQuotaService;
import java.util.List;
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
public final class SecretService extends StoredQuotaService implements DirectQueries {
  private static final int MAX_APPROVAL_BYTES = 8 << 10;
  private static final Set<Operation> NAMELESS =
      Set.of(Operation.LIST, Operation.RESUME, Operation.RESUMED);

  private final Records records;
  private final ShareQueries shares;

  /** Called by the replica. */
  public SecretService(ServiceHost host) {
    super(host, Operation.FORMAT, "secret");
    records = new Records(host.store());
    shares = new ShareQueries(host, records);
  }

  @Override
  public byte @Nullable [] answer(byte[] query, MessageContext context) {
    return shares.answer(query, context.client());
  }

  @Override
  protected void execute(int number, ByteReader command, MessageContext context, ByteWriter reply)
      throws RefusedException {
    if (number >= Operation.values().length) {
      throw unknownOperation(number);
    }
    Operation operation = Operation.values()[number];
    if (operation.compareTo(Operation.DESCRIBE) < 0) {
      mustBeOrdered(context.isOrdered());
    }
    String name = command.string(SecretInfo.MAX_NAME_BYTES);
    try {
      require(SecretInfo.isName(name) || NAMELESS.contains(operation), name, Reason.INVALID_NAME);
      switch (operation) {
        case PUT -> put(name, command, context);
        case DELETE -> delete(name, command, context);
        case GRANT, REVOKE -> changeAccess(operation, name, command, context);
        case READ -> read(name, command, context, reply);
        case RESUME -> resume(command, reply);
        case RESUMED -> {
          command.end();
          reply.flag(true).bytes(records.resumed());
        }
        case DESCRIBE, LIST, HISTORY -> describe(operation, name, command, reply);
      }
      if (operation != Operation.READ && operation.compareTo(Operation.RESUME) < 0) {
        reply.flag(true);
      }
    } catch (SecretException e) {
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
      case READ, DELETE, REVOKE, RESUME, DESCRIBE, LIST, HISTORY, RESUMED -> true;
      case PUT, GRANT -> false;
    };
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

  private void put(String name, ByteReader command, MessageContext context)
      throws RefusedException {
    long version = command.i64();
    Envelope envelope = Envelope.read(command);
    List<UUID> granted = SecretInfo.readClients(command);
    command.end();
    require(granted.size() <= SecretInfo.MAX_CLIENTS, name, Reason.TOO_MANY_CLIENTS);
    UUID client = context.client();
    SecretInfo before =
        records.info(name) == null
            ? new SecretInfo(name, 0, 0, 0, List.of(), List.of(client), List.of())
            : owned(name, client);
    require(version == before.version() + 1, name, Reason.CHANGED);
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
    long added =
        growthOf(
            () -> {
              records.put(after);
              records.setContent(name, content);
              logPut(before, after, context);
            });
    changeInSteps(
        added - records.costOfReads(name, SecretService::costOf),
        () -> {
          records.put(after);
          records.replace(name, content);
          logPut(before, after, context);
        });
  }

  private void logPut(SecretInfo before, SecretInfo after, MessageContext context) {
    records.log(after, Event.Kind.PUT, context, context.client());
    after.readers().stream()
        .filter(reader -> !before.mayRead(reader))
        .forEach(reader -> records.log(after, Event.Kind.GRANT_READER, context, reader));
  }

  private void delete(String name, ByteReader command, MessageContext context)
      throws RefusedException {
    command.end();
    SecretInfo info = owned(name, context.client());
    require(!info.isDeleted(), name, Reason.UNKNOWN);
    changeInSteps(
        0,
        () -> {
          records.put(
              new SecretInfo(name, info.version(), 0, 0, List.of(), info.owners(), List.of()));
          records.replace(name, null);
          records.log(info, Event.Kind.DELETE, context, context.client());
        });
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
    require(info.mayRead(context.client()), name, Reason.NOT_A_READER);
    changeBeyondQuota(() -> records.logRead(info, context, oneTimeKey));
    content.writeTo(info.writeTo(reply.flag(true)));
  }

  private void resume(ByteReader command, ByteWriter reply) throws RefusedException {
    Resumption resumption = Resumption.read(command);
    byte[] approval = command.bytes(MAX_APPROVAL_BYTES);
    command.end();
    boolean isValid = isApproved(resumption.statement(), approval);
    if (isValid) {
      changeBeyondQuota(() -> records.resume(resumption));
    }
    reply.flag(true).flag(isValid);
  }

  private void describe(Operation operation, String name, ByteReader command, ByteWriter reply)
      throws RefusedException {
    long from = operation == Operation.HISTORY ? command.i64() : 0;
    command.end();
    if (operation == Operation.LIST) {
      records.list(name, reply.flag(true));
      return;
    }
    SecretInfo info = known(name);
    if (operation == Operation.HISTORY) {
      records.history(name, from, reply.flag(true));
    } else {
      info.writeTo(reply.flag(true));
    }
  }
}
