package dev.lockstep.apps.ledger;

import dev.lockstep.api.ExecutionRule;
import dev.lockstep.api.ManagedService;
import dev.lockstep.api.MessageContext;
import dev.lockstep.api.Permissions;
import dev.lockstep.api.Replier;
import dev.lockstep.api.ServiceWrapper;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/** One batch on its way through the inner service, and the entries that it makes. */
@NullMarked
final class LedgerBatch {
  private static final byte[] EMPTY = {};

  private final InnerService inner;
  private final ArchiveLimit limit;
  private final AuditorList auditors;
  private final ManagedService.Approvals approvals;
  private final Function<MessageContext, Replier.Outbox> outboxes;
  private final Consumer<byte[]> replies;
  private final NewEntries entries;
  private long instance;

  /** Adjacent commands that the service has not seen yet. */
  private final List<Call> group = new ArrayList<>();

  private record Call(
      byte[] command,
      MessageContext context,
      NewEntries.Begun entry,
      boolean wantsIndex,
      boolean isNamed) {}

  LedgerBatch(
      InnerService inner,
      Journal journal,
      ArchiveLimit limit,
      AuditorList auditors,
      ManagedService.Approvals approvals,
      Function<MessageContext, Replier.Outbox> outboxes,
      Consumer<byte[]> replies) {
    this.replies = replies;
    this.inner = inner;
    entries = new NewEntries(journal);
    this.limit = limit;
    this.auditors = auditors;
    this.approvals = approvals;
    this.outboxes = outboxes;
  }

  void add(byte[] bytes, MessageContext context) {
    instance = context.instance();
    Operation operation = Operation.of(bytes, approvals.rulesVersion());
    if (!group.isEmpty()
        && !InnerService.areAdjacent(group.get(group.size() - 1).context, context)) {
      executeGroup();
    }
    if (operation == Operation.SIZE) {
      answer(() -> withNumber(entries.nextIndex(), EMPTY));
    } else if (operation == Operation.QUOTA) {
      answer(() -> limit.describe(entries.usedBytes()));
    } else if (operation == Operation.SET_QUOTA) {
      answer(() -> limit.set(Operation.argument(bytes), approvals));
    } else if (operation == Operation.AUDITORS) {
      answer(() -> auditors.current().encode());
    } else if (operation == Operation.SET_AUDITORS) {
      answer(() -> auditors.set(bytes, context, approvals));
    } else if (operation == Operation.APPEND) {
      if (isAdmitted(bytes, context)) {
        append(Operation.argument(bytes), context);
      }
    } else if (operation == Operation.CALL || operation == Operation.NAMED_CALL) {
      call(Operation.argument(bytes), context, true, operation == Operation.NAMED_CALL);
    } else {
      call(bytes, context, false, false);
    }
  }

  /** Replies without an entry, after all earlier commands. */
  private void answer(Supplier<byte[]> reply) {
    executeGroup();
    replies.accept(reply.get());
  }

  /** Replies to a command that the service turns away. The service has seen all earlier ones. */
  private boolean isAdmitted(byte[] command, MessageContext context) {
    if (!inner.mayRefuse()) {
      return true;
    }
    executeGroup();
    String refusal = inner.refusal(command, context);
    if (refusal != null) {
      replies.accept(ServiceWrapper.refusal(refusal));
    }
    return refusal == null;
  }

  private void append(byte[] hash, MessageContext context) {
    executeGroup();
    if (limit.allows(entries.usedBytes() + NewEntries.bytesOf(context))) {
      end(
          new Call(
              EMPTY, context, entries.begin(Entry.Kind.APPEND, context, EMPTY, hash), true, false),
          EMPTY);
    } else {
      replies.accept(limit.refusal());
    }
  }

  private void call(byte[] command, MessageContext context, boolean wantsIndex, boolean isNamed) {
    if (inner.isRead(command, context)) {
      executeGroup();
      byte[] result = inner.orderedQuery(command, context);
      reply(context, wantsIndex, Operation.NO_ENTRY, result);
    } else if (!isAdmitted(command, context)) {
      return;
    } else if (fits(command, context)) {
      NewEntries.Begun entry =
          entries.begin(Entry.Kind.CALL, context, command, Merkle.sha256(command));
      group.add(new Call(command, context, entry, wantsIndex, isNamed));
    } else {
      answer(limit::refusal);
    }
  }

  private boolean fits(byte[] command, MessageContext context) {
    long entryBytes = (long) NewEntries.bytesOf(context) + command.length;
    if (limit.allows(entries.usedBytes() + entryBytes)) {
      return true;
    }
    executeGroup(); // a claim depends on the service's state
    return switch (inner.claim(command, context)) {
      case NONE -> false;
      case RESERVE -> limit.takeReserve(context.client(), entries.usedBytes(), entryBytes);
      case ALWAYS -> true;
    };
  }

  /** Appends the entries. At least one command must have been added. */
  void finish() {
    executeGroup();
    entries.appendToJournal(instance);
  }

  private void executeGroup() {
    inner.execute(
        group.stream().map(Call::command).toList(),
        group.stream().map(Call::context).toList(),
        outboxes,
        (result, i) -> end(group.get(i), result));
    group.forEach(this::recordEnrolment);
    group.clear();
  }

  /** An audit needs it to repeat the call, so it is made even beyond the quota. */
  private void recordEnrolment(Call call) {
    MessageContext context = call.context;
    Permissions caller = context.permissionsOrNull();
    if (caller == null || !(call.isNamed || context.wasEnrolmentRead())) {
      return;
    }
    entries.add(Entry.Kind.ENROLMENT, context, Enrolments.encode(caller.enrolment()));
  }

  private void end(Call call, byte[] result) {
    reply(call.context, call.wantsIndex, entries.nextIndex(), result);
    entries.end(call.entry, result);
  }

  /** A command that threw gets no index, which would make its reply look like a result. */
  private void reply(MessageContext context, boolean wantsIndex, long index, byte[] result) {
    boolean hasFailed =
        result.length == 0
            && context.thrownOrNull() != null
            && ExecutionRule.NO_RESULT_AFTER_EXCEPTION.holdsIn(context);
    replies.accept(wantsIndex && !hasFailed ? withNumber(index, result) : result);
  }

  static byte[] withNumber(long number, byte[] rest) {
    return ByteBuffer.allocate(Long.BYTES + rest.length).putLong(number).put(rest).array();
  }
}
