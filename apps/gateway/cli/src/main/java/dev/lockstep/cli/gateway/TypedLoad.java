package dev.lockstep.cli.gateway;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.lockstep.api.ExecutionRule;
import dev.lockstep.api.InvocationException;
import dev.lockstep.cli.CommandFailure;
import dev.lockstep.cli.Text;
import dev.lockstep.cli.input.BadRecordException;
import dev.lockstep.client.ServiceProxy;
import dev.lockstep.report.ProgressLines;
import dev.lockstep.typed.LoadStep;
import dev.lockstep.typed.RefusedException;
import dev.lockstep.typed.SealedCalls;
import dev.lockstep.typed.TypedCalls;
import java.io.IOException;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HexFormat;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Calls a method once for each row of a file, as {@link LoadStep}s. A position is the number of
 * rows, a keyed hash of them and one of the file's folder, so it tells the replicas nothing about a
 * sealed value.
 */
@NullMarked
final class TypedLoad {
  private static final int CALLS_IN_FLIGHT = 1024;
  private static final int BYTES_IN_FLIGHT = 4 << 20;
  private static final int HASH_BYTES = 12;
  private static final int FOLDER_DIGITS = 12;

  /** No load is ever there, so a step from it only asks for the position. */
  private static final String NOWHERE = "-";

  private record Sent(long line, int bytes, CompletableFuture<byte[]> result) {}

  private final ServiceProxy proxy;
  private final String method;
  private final ArgumentFile file;
  private final String load;
  private final boolean isNamed;
  private final String folder;
  private final SealedCalls sealing;
  private final PrintWriter results;
  private final PrintWriter remarks;
  private final Deque<Sent> inFlight = new ArrayDeque<>();
  private long bytesInFlight;
  private long total;
  private long done;

  /** The rows that this reading of the file has passed, and the position after them. */
  private long rows;

  private String position = LoadStep.START;

  TypedLoad(
      ServiceProxy proxy,
      String method,
      ArgumentFile file,
      @Nullable String name,
      SealedCalls sealing,
      PrintWriter results,
      PrintWriter remarks) {
    this.proxy = proxy;
    this.method = method;
    this.file = file;
    this.sealing = sealing;
    this.results = results;
    this.remarks = remarks;
    isNamed = name != null;
    load = hash(method + " " + (isNamed ? name : file.path().getFileName()), new byte[0]);
    folder =
        hash(String.valueOf(file.path().toAbsolutePath().normalize().getParent()), new byte[0])
            .substring(0, FOLDER_DIGITS);
  }

  void run() throws InterruptedException {
    String stored = storedPosition();
    long before = Long.parseLong(stored.split("-")[0]);
    done = before;
    try {
      check(stored, before);
      if (before > 0) {
        remarks.printf("%d of %d rows were loaded before.%n", before, total);
        remarks.flush();
      }
      send(stored, before);
    } catch (IOException e) {
      throw new CommandFailure(
          "%s: %s. %s"
              .formatted(
                  file.path(), e.getMessage(), done == before ? "No call was made." : state()));
    } finally {
      results.flush();
    }
    remarks.printf("Loaded %d rows through %s.%n", done - before, method);
    remarks.flush();
  }

  private String storedPosition() {
    byte[] call = TypedCalls.command(method, new byte[0]);
    try {
      TypedCalls.result(proxy.invokeUnordered(new LoadStep(load, NOWHERE, NOWHERE).command(call)));
    } catch (RefusedException e) {
      if (e.code().equals(LoadStep.OUT_OF_TURN)) {
        return String.valueOf(e.getMessage());
      } else if (ExecutionRule.LOAD_STEPS.holdsUnder(proxy.view().rulesVersion())) {
        throw e;
      }
    }
    throw new CommandFailure("--from needs a group with current rules; run 'lockstep upgrade DIR'");
  }

  /** Reads the whole file first, so that a fault near its end does not leave half a load. */
  private void check(String stored, long before) throws IOException, InterruptedException {
    String[] reached = {LoadStep.START};
    Consumer<byte[]> formCheck = sealing.formCheck();
    file.read((line, json) -> {
      byte[] call = TypedCalls.command(method, json);
      try {
        formCheck.accept(call);
      } catch (RefusedException e) {
        throw new BadRecordException(line, Text.printable(String.valueOf(e.getMessage())));
      }
      if (advance(json).command(call).length > proxy.maxOperationBytes()) {
        throw new BadRecordException(
            line, "this group's commands have at most " + proxy.maxOperationBytes() + " bytes");
      }
      reached[0] = rows == before ? position : reached[0];
      return true;
    });
    total = rows;
    if (total == 0) {
      throw new IOException("It has no rows");
    } else if (!withoutFolder(reached[0]).equals(withoutFolder(stored))) {
      throw new IOException(
          "%d rows were loaded under this name, and the file does not begin with them. To load all of it as new, give it another name with --idempotency-key"
              .formatted(before));
    } else if (!isNamed && !reached[0].equals(stored)) {
      throw new IOException(
          "Its first %d rows were loaded from another folder. If it is the same load, go on with --idempotency-key %s; if it is a new one, give another name"
              .formatted(before, file.path().getFileName()));
    }
  }

  private static String withoutFolder(String position) {
    return position.substring(0, Math.max(0, position.lastIndexOf('-')));
  }

  private void send(String stored, long before) throws IOException, InterruptedException {
    ProgressLines progress = new ProgressLines(remarks, Duration.ofSeconds(2));
    rows = 0;
    position = stored;
    file.read((line, json) -> {
      if (rows < before) {
        rows++;
        return true;
      }
      byte[] command = advance(json).command(sealed(line, json));
      while (inFlight.size() >= CALLS_IN_FLIGHT
          || bytesInFlight >= BYTES_IN_FLIGHT
          || (!inFlight.isEmpty() && inFlight.element().result.isDone())) {
        awaitOldest();
      }
      inFlight.add(
          new Sent(line, command.length, TypedCalls.result(proxy.invokeOrderedAsync(command))));
      bytesInFlight += command.length;
      progress.offer(() -> done + " of " + total + " rows");
      return true;
    });
    awaitAll();
  }

  private byte[] sealed(long line, byte[] json) throws InterruptedException {
    try {
      return sealing.seal(TypedCalls.command(method, json), proxy);
    } catch (InvocationException | RefusedException e) {
      awaitAll();
      throw failure(line, e);
    }
  }

  private void awaitAll() throws InterruptedException {
    while (!inFlight.isEmpty()) {
      awaitOldest();
    }
  }

  private LoadStep advance(byte[] json) {
    String from = position;
    position = ++rows + "-" + hash(withoutFolder(from), json) + "-" + folder;
    return new LoadStep(load, from, position);
  }

  private String hash(String text, byte[] json) {
    return HexFormat.of()
        .formatHex(proxy.keyedHash(TypedCalls.command("load " + text, json)), 0, HASH_BYTES);
  }

  /** After a failure the later steps are out of turn, so they need not be awaited. */
  private void awaitOldest() throws InterruptedException {
    Sent oldest = inFlight.remove();
    bytesInFlight -= oldest.bytes;
    try {
      byte[] result = oldest.result.get();
      done++;
      if (result.length > 0) {
        results.write(new String(sealing.open(result, proxy), UTF_8) + System.lineSeparator());
      }
      if (inFlight.isEmpty() || !inFlight.element().result.isDone()) {
        results.flush(); // a kill must not take results that have arrived
      }
    } catch (ExecutionException e) {
      throw failure(oldest.line, Objects.requireNonNull(e.getCause()));
    }
  }

  private CommandFailure failure(long line, Throwable cause) {
    String why = Text.printable(String.valueOf(cause.getMessage()));
    if (cause instanceof RefusedException refused) {
      why =
          refused.code().equals(LoadStep.OUT_OF_TURN)
              ? "another process is loading this file"
              : refused.code() + ": " + why;
    }
    return new CommandFailure("%s: Line %d: %s. %s".formatted(file.path(), line, why, state()));
  }

  private String state() {
    return "%d of %d rows are known to be loaded. The same command goes on from there, and repeats no call."
        .formatted(done, total);
  }
}
