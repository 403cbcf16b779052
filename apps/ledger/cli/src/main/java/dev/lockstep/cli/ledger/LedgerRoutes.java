package dev.lockstep.cli.ledger;

import dev.lockstep.apps.ledger.CallReceipt;
import dev.lockstep.apps.ledger.Entry;
import dev.lockstep.apps.ledger.ForkException;
import dev.lockstep.apps.ledger.LedgerClient;
import dev.lockstep.apps.ledger.Receipt;
import dev.lockstep.cli.options.ClientNames;
import dev.lockstep.client.ServiceProxy;
import dev.lockstep.crypto.VerificationException;
import dev.lockstep.http.Field;
import dev.lockstep.http.Problem;
import dev.lockstep.http.Request;
import dev.lockstep.http.Response;
import dev.lockstep.http.Route;
import dev.lockstep.http.User;
import dev.lockstep.services.kv.KeyValueWrites;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The ledger over HTTP. */
@NullMarked
final class LedgerRoutes {
  private static final int DEFAULT_LIMIT = 10;
  private static final int MAX_LIMIT = 100;
  private static final int SHOWN_COMMAND_BYTES = 4096;
  private static final int RECEIPT_CHARACTERS_MAX = 64 << 10;

  record Document(@Field("The document's SHA-256, as 64 hexadecimal digits.") String sha256) {}

  record Recorded(
      @Field("The index of the new entry.") long index,
      @Field(value = "The service's reply to a command.", optional = true)
          byte @Nullable [] result) {}

  record LedgerEntry(
      long index,
      @Field("call, append or enrolment.") String kind,
      @Field("When the group ordered it, in RFC 3339.") String time,
      @Field("The identity of its client.") String client,
      @Field(
              value =
                  "The SHA-256 of the command, or the one that was appended. Only its caller and the auditors get it.",
              optional = true)
          @Nullable String sha256,
      @Field(value = "The same of the result.", optional = true) @Nullable String resultSha256,
      @Field(
              value = "A command of at most 4 KiB, if the gateway's client is an auditor.",
              optional = true)
          byte @Nullable [] command,
      @Field(value = "That command for people, if it is a write of kv.", optional = true)
          @Nullable String description) {}

  record Latest(
      @Field("The number of entries in the ledger.") long size,
      @Field("The newest first.") List<LedgerEntry> entries) {}

  record ReceiptToVerify(
      @Field("The text of a .tlog-proof file, or of a typed call's receipt.") String receipt) {}

  record Verdict(
      boolean valid,
      @Field(value = "Why it is not valid.", optional = true) @Nullable String reason,
      @Field(value = "What it proves.", optional = true) @Nullable LedgerEntry entry,
      @Field(value = "For a typed call: whether the service refused it.", optional = true)
          @Nullable Boolean refused,
      @Field(value = "What such a receipt proves, in words.", optional = true)
          @Nullable String words) {}

  private final ServiceProxy proxy;
  private final LedgerClient ledger;
  private final boolean isKeyValue;

  private LedgerRoutes(ServiceProxy proxy, boolean isKeyValue) {
    this.isKeyValue = isKeyValue;
    this.proxy = proxy;
    ledger = new LedgerClient(proxy);
  }

  static List<Route> of(ServiceProxy proxy, boolean isKeyValue) {
    LedgerRoutes routes = new LedgerRoutes(proxy, isKeyValue);
    String index = "The number of the entry, from 0.";
    return List.of(
        Route.post("/v1/ledger/entries", "append", "Record the hash of a document.")
            .accepts(Document.class)
            .returns(Recorded.class)
            .blocking(routes::append),
        Route.post(
                "/v1/ledger/commands",
                "recordCommand",
                "Have the service execute a command, and learn the index of its entry.")
            .accepts(byte[].class)
            .returns(Recorded.class)
            .async(routes::call),
        Route.get(
                "/v1/ledger/entries",
                "listEntries",
                "The size of the ledger and its latest entries.")
            .query("limit", int.class, "How many, 0 to 100 (default: 10).")
            .query("from", long.class, "The index of the first, and newest, entry to list.")
            .returns(Latest.class)
            .blocking(reading(routes::latest)),
        Route.get("/v1/ledger/entries/{index}", "getEntry", "Look up an entry.")
            .path("index", index)
            .returns(LedgerEntry.class)
            .blocking(reading(routes::entry)),
        Route.get(
                "/v1/ledger/entries/{index}/receipt",
                "getReceipt",
                "A receipt for an entry, in the format c2sp.org/tlog-proof.")
            .path("index", index)
            .returnsText("text/plain")
            .blocking(
                reading(request ->
                    Response.text(
                        routes
                            .ledger
                            .receipt(request.pathNumber("index"), user(request))
                            .toString()))),
        Route.post(
                "/v1/ledger/verifications",
                "verifyReceipt",
                "Verify a receipt with the keys of the current members.")
            .readOnly()
            .accepts(ReceiptToVerify.class)
            .returns(Verdict.class)
            .blocking(routes::verify));
  }

  private static Function<Request, Response> reading(Function<Request, Response> handler) {
    return request -> {
      try {
        return handler.apply(request);
      } catch (IndexOutOfBoundsException e) {
        throw Problem.notExecuted(404, "no-such-entry", String.valueOf(e.getMessage()));
      } catch (UncheckedIOException e) {
        throw Problem.notExecuted(
            503, "unavailable", String.valueOf(Objects.requireNonNull(e.getCause()).getMessage()));
      } catch (ForkException e) {
        throw Problem.notExecuted(500, "fork", String.valueOf(e.getMessage()));
      }
    };
  }

  private Response append(Request request) {
    String hash = request.json(Document.class).sha256();
    if (!hash.matches("\\p{XDigit}{64}")) {
      throw Problem.badRequest("The field 'sha256' must have 64 hexadecimal digits.");
    }
    return Response.json(
        new Recorded(
            new LedgerClient(proxy, request.calls(proxy)).append(HexFormat.of().parseHex(hash)),
            null));
  }

  private CompletableFuture<Response> call(Request request) {
    return new LedgerClient(proxy, request.calls(proxy))
        .callAsync(request.body())
        .handle((done, failure) -> {
          if (failure == null) {
            return Response.json(new Recorded(done.index(), done.result().array()));
          }
          throw failure.getCause() instanceof IllegalArgumentException
              ? Problem.notExecuted(
                  422,
                  "refused",
                  "The command is a read, which makes no entry; send it to /v1/queries.")
              : Problem.of(failure);
        });
  }

  private Response latest(Request request) {
    long limit = request.queryNumber("limit", 0, MAX_LIMIT).orElse((long) DEFAULT_LIMIT);
    long size = ledger.size();
    List<LedgerEntry> entries = new ArrayList<>();
    boolean isAuditor = true;
    long newest = Math.min(size - 1, request.queryNumber("from", 0, Long.MAX_VALUE).orElse(size));
    for (long index = newest; index > Math.max(-1, newest - limit); index--) {
      Entry entry = ledger.entry(index, user(request));
      byte[] command = isAuditor ? command(entry) : null;
      isAuditor &= command != null || !isShown(entry);
      entries.add(described(index, entry, command));
    }
    return Response.json(new Latest(size, entries));
  }

  private Response entry(Request request) {
    long index = request.pathNumber("index");
    Entry entry = ledger.entry(index, user(request));
    return Response.json(described(index, entry, command(entry)));
  }

  private static @Nullable String user(Request request) {
    return request.user().map(User::subject).orElse(null);
  }

  private static boolean isShown(Entry entry) {
    return entry.kind() == Entry.Kind.CALL
        && !entry.isBlinded()
        && entry.commandLength() <= SHOWN_COMMAND_BYTES;
  }

  private byte @Nullable [] command(Entry entry) {
    return isShown(entry) ? ledger.command(entry).orElse(null) : null;
  }

  private Response verify(Request request) {
    String text = request.json(ReceiptToVerify.class).receipt();
    boolean isReadable = CallReceipt.isOne(text);
    if (!isReadable && text.length() > RECEIPT_CHARACTERS_MAX) {
      throw Problem.notExecuted(
          413, "too-large", "A receipt has at most " + RECEIPT_CHARACTERS_MAX + " characters.");
    }
    try {
      if (isReadable) {
        CallReceipt proven = CallReceipt.parse(text).verify(proxy.trust());
        return Response.json(new Verdict(true, null, null, proven.isRefused(), proven.words()));
      }
      Receipt receipt = Receipt.parse(ReceiptText.normalized(text));
      return Response.json(
          new Verdict(
              true,
              null,
              described(receipt.index(), receipt.verify(proxy.trust()), null),
              null,
              null));
    } catch (VerificationException e) {
      return Response.json(new Verdict(false, e.getMessage(), null, null, null));
    }
  }

  private LedgerEntry described(long index, Entry entry, byte @Nullable [] command) {
    return new LedgerEntry(
        index,
        entry.kind().name().toLowerCase(Locale.ROOT),
        entry.time().toString(),
        ClientNames.show(entry.context().client()),
        entry.isBlinded() ? null : HexFormat.of().formatHex(entry.commandHash().array()),
        entry.isBlinded() ? null : HexFormat.of().formatHex(entry.resultHash().array()),
        command,
        isKeyValue && command != null ? KeyValueWrites.describe(command).orElse(null) : null);
  }
}
