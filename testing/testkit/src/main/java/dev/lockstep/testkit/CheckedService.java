package dev.lockstep.testkit;

import static dev.lockstep.testkit.Findings.show;
import static dev.lockstep.testkit.ServiceCheck.NO_EXCEPTIONS;
import static dev.lockstep.testkit.ServiceCheck.READS_CAN_BE_ORDERED;
import static dev.lockstep.testkit.ServiceCheck.READS_CHANGE_NOTHING;
import static dev.lockstep.testkit.ServiceCheck.SNAPSHOTS;

import dev.lockstep.api.BatchExecutable;
import dev.lockstep.api.Executable;
import dev.lockstep.api.MessageContext;
import dev.lockstep.api.Recoverable;
import dev.lockstep.api.Replier;
import dev.lockstep.api.ServiceHost;
import dev.lockstep.api.SingleExecutable;
import dev.lockstep.api.Snapshot;
import dev.lockstep.testkit.Findings.Aspect;
import dev.lockstep.testkit.Findings.Step;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Runs the {@link ServiceCheck}s around each command of one replica's service. It only observes:
 * the replica gets the service's replies and exceptions unchanged.
 *
 * @param <S> the service
 */
@NullMarked
final class CheckedService<S extends Executable & Recoverable> {
  private static final byte[] EMPTY = {};

  /** What a call of the service came to; after an exception, all replies are empty. */
  private record Result(List<byte[]> replies, @Nullable Throwable thrown) {}

  private interface CopyCheck<S extends Recoverable> {
    void run(Copy<S> copy) throws IOException;
  }

  /** A service with its host, whose store is part of its state. */
  private record Copy<S extends Recoverable>(S service, WatchedHost host) {
    byte[] state() throws IOException {
      ByteArrayOutputStream out = new ByteArrayOutputStream();
      host.writeStore(out);
      try (Snapshot snapshot = service.snapshot()) {
        snapshot.writeTo(out);
      }
      return out.toByteArray();
    }
  }

  private final S service;
  private final WatchedHost host;
  private final Function<ServiceHost, S> factory;
  private final Consumer<Executable> preparation;
  private final Findings findings;

  CheckedService(
      S service,
      WatchedHost host,
      Function<ServiceHost, S> factory,
      Consumer<Executable> preparation,
      Findings findings) {
    this.service = service;
    this.host = host;
    this.factory = factory;
    this.preparation = preparation;
    this.findings = findings;
  }

  /** What the replica is to call instead of the service. */
  Executable executable() {
    if (service instanceof BatchExecutable) {
      return new BatchExecutable() {
        @Override
        public byte[][] executeOrdered(byte[][] commands, List<MessageContext> contexts) {
          return ordered(commands, contexts).toArray(byte[][]::new);
        }

        @Override
        public byte[] executeUnordered(byte[] command, MessageContext context) {
          return read(new Step(command, context));
        }
      };
    }
    return new SingleExecutable() {
      @Override
      public byte[] executeOrdered(byte[] command, MessageContext context) {
        return ordered(new byte[][] {command}, List.of(context)).get(0);
      }

      @Override
      public byte[] executeUnordered(byte[] command, MessageContext context) {
        return read(new Step(command, context));
      }
    };
  }

  /** What the replica is to call instead of this replier. */
  Replier replier(Replier replier) {
    return (context, command, result, outbox) -> {
      Step step = new Step(command, context);
      Result replied =
          call(1, () -> new byte[][] {replier.reply(context, command, result, outbox)});
      findings.compare(host.replica(), step, Aspect.REPLIER_RESULT, replied.replies.get(0));
      return passOn(step, replied).get(0);
    };
  }

  private List<byte[]> ordered(byte[][] commands, List<MessageContext> contexts) {
    Step step = new Step(commands[0], contexts.get(0));
    byte[] before = state(step);
    Result result = executeDuringSnapshot(step, before, commands, contexts);
    byte[] after = state(step);
    for (int i = 0; i < commands.length; i++) {
      findings.compare(
          host.replica(),
          new Step(commands[i], contexts.get(i)),
          Aspect.RESULT,
          result.replies.get(i));
    }
    if (before != null && after != null) {
      // The state is known only after the last command of a batch.
      Step last = new Step(commands[commands.length - 1], contexts.get(commands.length - 1));
      boolean isFirst = findings.compare(host.replica(), step, Aspect.STATE_BEFORE, before);
      findings.compare(host.replica(), last, Aspect.STATE_AFTER, after);
      if (isFirst && findings.isOn(SNAPSHOTS)) {
        onCopy(step, before, copy -> repeat(commands, contexts, result, after, copy));
        onCopy(last, after, copy -> {});
      }
    }
    return passOn(step, result);
  }

  /** A replica writes a snapshot while the service goes on. */
  private Result executeDuringSnapshot(
      Step step, byte @Nullable [] before, byte[][] commands, List<MessageContext> contexts) {
    if (before == null || !findings.isOn(SNAPSHOTS)) {
      return execute(service, commands, contexts);
    }
    Result result = null;
    ByteArrayOutputStream written = new ByteArrayOutputStream();
    try (Snapshot early = service.snapshot()) {
      host.writeStore(written);
      result = execute(service, commands, contexts);
      early.writeTo(written);
      if (!Arrays.equals(written.toByteArray(), before)) {
        findings.add(
            SNAPSHOTS,
            step,
            "it changed a snapshot that was taken before it; snapshot() must copy what can change",
            null);
      }
    } catch (IOException | RuntimeException e) {
      findings.add(
          SNAPSHOTS, step, "a snapshot taken before it cannot be written after it: " + e, e);
    }
    return result == null ? execute(service, commands, contexts) : result;
  }

  private void repeat(
      byte[][] commands, List<MessageContext> contexts, Result result, byte[] after, Copy<S> copy)
      throws IOException {
    Result again = execute(copy.service, commands, contexts);
    String cause = "; the snapshot omits part of the state, or the service is not deterministic";
    for (int i = 0; i < commands.length; i++) {
      Step step = new Step(commands[i], contexts.get(i));
      if (!Arrays.equals(again.replies.get(i), result.replies.get(i))) {
        findings.add(
            SNAPSHOTS,
            step,
            "a restored copy replies %s instead of %s%s"
                .formatted(show(again.replies.get(i)), show(result.replies.get(i)), cause),
            again.thrown);
      } else if (i == commands.length - 1 && !Arrays.equals(copy.state(), after)) {
        findings.add(
            SNAPSHOTS, step, "a restored copy has another state after it" + cause, again.thrown);
      }
    }
  }

  private byte[] read(Step step) {
    byte[] before = state(step);
    Result result =
        call(
            1,
            () ->
                new byte[][] {
                  service instanceof SingleExecutable single
                      ? single.executeUnordered(step.command(), step.context())
                      : ((BatchExecutable) service).executeUnordered(step.command(), step.context())
                });
    byte[] after = state(step);
    if (before != null && after != null) {
      if (!Arrays.equals(before, after)) {
        findings.add(READS_CHANGE_NOTHING, step, "it changed the state", null);
      }
      if (findings.isOn(READS_CAN_BE_ORDERED)) {
        onCopy(step, before, copy -> orderRead(step, result.replies.get(0), before, copy));
      }
    }
    return passOn(step, result).get(0);
  }

  /** At the read's own time and instance, so that only the way of calling differs. */
  private void orderRead(Step step, byte[] answer, byte[] before, Copy<S> copy) throws IOException {
    MessageContext read = step.context();
    MessageContext.BatchContext batch =
        new MessageContext.BatchContext(
            read.instance(),
            read.regency(),
            read.leader(),
            read.timestampMicros(),
            0,
            read.serviceVersion(),
            read.rulesVersion(),
            read.batch().numberFloor(),
            0);
    Result ordered =
        execute(
            copy.service,
            new byte[][] {step.command()},
            List.of(new MessageContext(batch, read.client(), 1, 1, 0, read.permissionsOrNull())));
    String why = "; a read is ordered whenever the replicas' answers differ";
    if (!Arrays.equals(ordered.replies.get(0), answer)) {
      findings.add(
          READS_CAN_BE_ORDERED,
          step,
          "executeUnordered answers %s, but executeOrdered answers %s%s"
              .formatted(show(answer), show(ordered.replies.get(0)), why),
          ordered.thrown);
    } else if (!Arrays.equals(copy.state(), before)) {
      findings.add(
          READS_CAN_BE_ORDERED, step, "it changes the state in executeOrdered" + why, null);
    }
  }

  /** Restores the state into a new object, which is told to withhold its side effects. */
  private void onCopy(Step step, byte[] state, CopyCheck<S> check) {
    try (TestHost scratch =
        new TestHost(host.cluster(), host.replica(), host.parameters())
            .restoredAfter(host.restores())) {
      WatchedHost watched = new WatchedHost(scratch, host.isStoreOnDisk());
      S copy = factory.apply(watched);
      try {
        preparation.accept(copy);
        copy.onUnverified();
        ByteArrayInputStream in = new ByteArrayInputStream(state);
        watched.readStore(in);
        copy.restore(in);
        byte[] again = new Copy<>(copy, watched).state();
        if (in.available() > 0) {
          findings.add(
              SNAPSHOTS, step, "restore() leaves " + in.available() + " bytes unread", null);
        } else if (!Arrays.equals(again, state)) {
          findings.add(
              SNAPSHOTS,
              step,
              "a restored copy writes another snapshot, from byte "
                  + Arrays.mismatch(again, state)
                  + " on",
              null);
        } else {
          check.run(new Copy<>(copy, watched));
        }
      } finally {
        if (copy instanceof AutoCloseable closeable) {
          closeable.close();
        }
      }
    } catch (Exception | AssertionError e) {
      findings.add(SNAPSHOTS, step, "a new object cannot restore the snapshot: " + e, e);
    }
  }

  /** Null if the snapshot fails. */
  private byte @Nullable [] state(Step step) {
    try {
      return new Copy<>(service, host).state();
    } catch (IOException | RuntimeException e) {
      findings.add(SNAPSHOTS, step, "the snapshot cannot be written: " + e, e);
      return null;
    }
  }

  private static Result execute(
      Executable target, byte[][] commands, List<MessageContext> contexts) {
    return call(
        commands.length,
        () ->
            target instanceof SingleExecutable single
                ? new byte[][] {single.executeOrdered(commands[0], contexts.get(0))}
                : ((BatchExecutable) target).executeOrdered(commands.clone(), contexts));
  }

  private static Result call(int count, Supplier<byte[][]> application) {
    byte[][] replies = null;
    Throwable thrown = null;
    try {
      replies = application.get();
    } catch (Throwable e) {
      thrown = e;
    }
    byte[][] all = replies == null ? new byte[count][] : Arrays.copyOf(replies, count);
    return new Result(
        Arrays.stream(all).map(reply -> reply == null ? EMPTY : reply).toList(), thrown);
  }

  private List<byte[]> passOn(Step step, Result result) {
    if (result.thrown != null) {
      findings.add(NO_EXCEPTIONS, step, "the service threw " + result.thrown, result.thrown);
      CheckedService.<RuntimeException>rethrow(result.thrown);
    }
    return result.replies;
  }

  @SuppressWarnings(
      "unchecked") // a service can throw checked exceptions, and they stay as they are
  private static <T extends Throwable> void rethrow(Throwable thrown) throws T {
    throw (T) thrown;
  }
}
