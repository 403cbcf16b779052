package dev.lockstep.apps.ledger;

import dev.lockstep.api.BatchExecutable;
import dev.lockstep.api.Executable;
import dev.lockstep.api.ExecutionRule;
import dev.lockstep.api.LedgerReserve;
import dev.lockstep.api.MessageContext;
import dev.lockstep.api.Replier;
import dev.lockstep.api.SingleExecutable;
import dev.lockstep.api.TimedService;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;
import java.util.function.ObjIntConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Calls the wrapped service and its replier, the same way on a replica and in an audit. */
@NullMarked
final class InnerService {

  private static final byte[] EMPTY = {};

  private final Executable service;

  InnerService(Executable service) {
    this.service = service;
  }

  /**
   * Whether two commands go to the service together. The rule uses only what entries record, so an
   * audit forms the same groups.
   */
  static boolean areAdjacent(MessageContext first, MessageContext second) {
    return first.instance() == second.instance() && first.position() + 1 == second.position();
  }

  /** Executes adjacent commands, and hands over what each caller is told, with its index. */
  void execute(
      List<byte[]> commands,
      List<MessageContext> contexts,
      Function<MessageContext, Replier.Outbox> outboxes,
      ObjIntConsumer<byte[]> replies) {
    byte[][] together = new byte[commands.size()][];
    if (service instanceof BatchExecutable batch && !commands.isEmpty()) {
      byte[][] all = commands.toArray(byte[][]::new);
      together =
          guarded(
              contexts.get(0),
              () -> Arrays.copyOf(batch.executeOrdered(all, List.copyOf(contexts)), all.length),
              together);
      Throwable thrown = contexts.get(0).thrownOrNull();
      if (thrown != null) {
        contexts.forEach(each -> each.markAsThrown(thrown));
      }
    }
    for (int i = 0; i < commands.size(); i++) {
      byte[] command = commands.get(i);
      MessageContext context = contexts.get(i);
      byte[] result =
          service instanceof SingleExecutable single
              ? guarded(context, () -> single.executeOrdered(command, context), EMPTY)
              : orEmpty(together[i]);
      byte[] reply = orEmpty(result);
      if (service instanceof Replier replier) {
        Replier.Outbox outbox = outboxes.apply(context);
        reply =
            guarded(context, () -> replier.reply(context, command, orEmpty(result), outbox), reply);
      }
      replies.accept(orEmpty(reply), i);
    }
  }

  /** Whether the service has a deadline at or before this time. */
  boolean isDue(MessageContext context) {
    return service instanceof TimedService timed
        && guarded(context, () -> timed.nextDeadlineMicros() <= context.timestampMicros(), false);
  }

  /** For an audit, which sends no pushes. */
  void passDeadline(MessageContext context) {
    guarded(
        context,
        () -> {
          ((TimedService) service).onDeadline(context, (client, push) -> {});
          return true;
        },
        false);
  }

  byte[] query(byte[] query, MessageContext context) {
    return orEmpty(
        service instanceof SingleExecutable single
            ? single.executeUnordered(query, context)
            : ((BatchExecutable) service).executeUnordered(query, context));
  }

  boolean isRead(byte[] command, MessageContext context) {
    return service instanceof ReadOnlyCommands reads
        && guarded(context, () -> reads.isRead(command), false);
  }

  boolean mayRefuse() {
    return service instanceof Admission;
  }

  @Nullable String refusal(byte[] command, MessageContext context) {
    return ((Admission) service).refusal(command, context);
  }

  LedgerReserve.Claim claim(byte[] command, MessageContext context) {
    return service instanceof LedgerReserve own && ExecutionRule.LEDGER_RESERVE.holdsIn(context)
        ? own.claim(command, context)
        : LedgerReserve.Claim.NONE;
  }

  /** Answers a declared read that was ordered. The service sees it as unordered. */
  byte[] orderedQuery(byte[] query, MessageContext at) {
    MessageContext unordered = at.sameRead(at.permissionsOrNull());
    return guarded(at, () -> query(query, unordered), EMPTY);
  }

  private static byte[] orEmpty(byte @Nullable [] bytes) {
    return bytes == null ? EMPTY : bytes;
  }

  /** Treats failures as a replica does: only those that may be this machine's alone are fatal. */
  private <T> T guarded(MessageContext context, Supplier<T> call, T otherwise) {
    try {
      return call.get();
    } catch (Throwable e) {
      if (e instanceof LinkageError
          || (e instanceof VirtualMachineError && !(e instanceof StackOverflowError))) {
        throw (Error) e;
      }
      context.markAsThrown(e);
      return otherwise;
    }
  }
}
