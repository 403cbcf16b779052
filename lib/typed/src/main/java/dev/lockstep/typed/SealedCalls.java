package dev.lockstep.typed;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.lockstep.api.InvocationException;
import dev.lockstep.api.Invoker;
import dev.lockstep.api.Sealer;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Seals the {@link Sealed} values in the commands of one method, and opens those in its results,
 * for programs that pass JSON on. Without such values it changes nothing. Immutable.
 */
@NullMarked
public final class SealedCalls {
  private static final String NO_ARGUMENT = "{\"type\":\"object\",\"nullable\":true}";

  /** With two processors, the default of futures would start a thread for each call. */
  private static final Executor THREADS =
      Executors.newCachedThreadPool(task -> {
        Thread thread = new Thread(task, "lockstep-sealing");
        thread.setDaemon(true);
        return thread;
      });

  private final Optional<String> declared;

  /** The schemas; null where they have no sealed value. */
  private final @Nullable JsonTree argument;

  private final @Nullable JsonTree result;

  private SealedCalls(Optional<String> argument, Optional<String> result) {
    declared = argument;
    this.argument = argument.filter(SealedValueCodec::occursIn).map(JsonTree::of).orElse(null);
    this.result = result.filter(SealedValueCodec::occursIn).map(JsonTree::of).orElse(null);
  }

  /** Finds the sealed values of a method. */
  public static SealedCalls of(ServiceDescription.Operation method) {
    return new SealedCalls(method.argument(), method.result());
  }

  /**
   * Finds the sealed values in the events of a log, which it {@linkplain #open opens} like results.
   */
  public static SealedCalls of(ServiceDescription.Log log) {
    return new SealedCalls(Optional.empty(), Optional.of(log.event()));
  }

  static SealedCalls of(Codec result) {
    return new SealedCalls(Optional.empty(), Optional.of("{" + result.schema(Codec.CLIENT) + "}"));
  }

  /** Runs a step that {@linkplain #seal seals}, on another thread if that may wait for a disk. */
  public <T> CompletableFuture<T> sealing(Supplier<CompletableFuture<T>> step) {
    return argument == null
        ? step.get()
        : CompletableFuture.supplyAsync(step, THREADS).thenCompose(sent -> sent);
  }

  /**
   * The command for the group.
   *
   * @throws RefusedException if the argument does not have the form of its type
   * @throws InvocationException if a value cannot be sealed
   */
  public byte[] seal(byte[] command, Invoker client) {
    return rewritten(
        command, (plain, audience) -> SealedValueCodec.json(client.sealer().seal(plain, audience)));
  }

  /**
   * The {@link TypedCalls#normalForm} of a command that is not sealed yet. Each attempt has other
   * ciphertexts, so a keyed hash stands for each value. The idempotency key is in it, so that equal
   * values in two calls do not show. Make it before {@link #seal}.
   *
   * @throws InvocationException if a subject's key is gone. An earlier attempt may have had it
   */
  public byte[] normalForm(byte[] command, String key, Invoker client) {
    try {
      return withHashes(command, key, client);
    } catch (InvocationException e) {
      throw new InvocationException(
          InvocationException.Outcome.MAY_HAVE_EXECUTED,
          e.getMessage() + ". An earlier call with this idempotency key may have been executed");
    }
  }

  /** Throws {@link RefusedException} for a command whose argument lacks the form of its type. */
  public Consumer<byte[]> formCheck() {
    JsonTree schema = JsonTree.of(declared.orElse(NO_ARGUMENT));
    return command -> rewritten(command, schema, (plain, audience) -> "{}");
  }

  private byte[] withHashes(byte[] command, String key, Invoker client) {
    return TypedCalls.normalForm(
        rewritten(
            command,
            (plain, audience) -> {
              String readers = String.join(",", new TreeSet<>(audience.readers()));
              byte[] message =
                  StoreLayout.join(
                      (CanonicalJson.quoted(key) + readers + " ").getBytes(UTF_8), plain);
              return '"'
                  + HexFormat.of().formatHex(client.sealer().keyedHash(message, audience))
                  + '"';
            }));
  }

  private byte[] rewritten(byte[] command, BiFunction<byte[], Sealer.Audience, String> hide) {
    JsonTree schema =
        argument == null && looksSealed(command)
            ? JsonTree.of(declared.orElse(NO_ARGUMENT))
            : argument;
    return schema == null ? command : rewritten(command, schema, hide);
  }

  private static byte[] rewritten(
      byte[] command, JsonTree schema, BiFunction<byte[], Sealer.Audience, String> hide) {
    String method = TypedCalls.firstWord(command);
    try {
      JsonTree given = JsonTree.of(command, TypedCalls.after(method, command));
      return TypedCalls.command(
          method,
          new SchemaWalk(true, (value, own) -> hidden(value, own, hide))
              .apply(given, schema)
              .bytes());
    } catch (Mismatch e) {
      throw new RefusedException(RefusedException.INVALID_ARGUMENT, e.sentence("the argument"));
    }
  }

  /** It may be meant for a version that is not in force. The group would refuse it, and keep it. */
  private static boolean looksSealed(byte[] command) {
    String text = new String(command, UTF_8);
    return text.contains("\"value\"")
        && (text.contains("\"readers\"") || text.contains("\"subject\""));
  }

  private static JsonTree hidden(
      JsonTree value, JsonTree schema, BiFunction<byte[], Sealer.Audience, String> hide) {
    // Generated clients send null for a field that is not set.
    value.fields().entrySet().removeIf(each -> each.getValue().isNull());
    new SchemaWalk(true, (inner, any) -> inner).fields(value, schema);
    if (value.get("value").isNull()) {
      if (value.get("sealed").isNull()) {
        throw new Mismatch("is missing").in("value");
      }
      return JsonTree.of(SealedValueCodec.json(SealedValueCodec.box(value.reader(), 1)));
    }
    List<String> readers = value.get("readers").items().stream().map(JsonTree::string).toList();
    Optional<String> subject =
        Optional.of(value.get("subject")).filter(each -> !each.isNull()).map(JsonTree::string);
    if (!value.get("sealed").isNull()) {
      throw new Mismatch("has both 'value' and 'sealed'; leave one out");
    } else if (subject.isPresent() ? !readers.isEmpty() : value.get("readers").isNull()) {
      throw new Mismatch("needs either 'readers' or a 'subject'");
    } else if (!SealedValueCodec.areNames(readers)) {
      throw new Mismatch("must be names of organisations").in("readers");
    }
    return JsonTree.of(
        hide.apply(value.get("value").bytes(), new Sealer.Audience(readers, subject)));
  }

  /**
   * The JSON of a result, with the field {@code value} in each sealed value that the client can
   * open.
   */
  public byte[] open(byte[] json, Invoker client) {
    if (result == null) {
      return json;
    }
    try {
      return new SchemaWalk(false, (value, schema) -> opened(value, schema, client))
          .apply(JsonTree.of(json, 0), result)
          .bytes();
    } catch (Mismatch ofAnotherVersion) {
      return json;
    }
  }

  /**
   * Runs a step that {@linkplain #open opens}. That reads files, so it leaves the network's thread.
   */
  public <A, B> CompletableFuture<B> opening(CompletableFuture<A> reply, Function<A, B> step) {
    return result == null ? reply.thenApply(step) : reply.thenApplyAsync(step, THREADS);
  }

  private static JsonTree opened(JsonTree value, JsonTree schema, Invoker client) {
    Optional<byte[]> plain = client.sealer().open(SealedValueCodec.box(value.reader(), 1));
    if (plain.isEmpty()) {
      return value;
    }
    try {
      // The readers' parsers take only so many levels, and an author can put in anything.
      CanonicalJson.normalForm(plain.get(), 0);
      JsonTree inner =
          new SchemaWalk(false, (any, none) -> any)
              .apply(JsonTree.of(plain.get(), 0), schema.get("properties").get("value"));
      value.fields().put("value", inner);
      return value;
    } catch (Mismatch unfit) {
      return value;
    }
  }
}
