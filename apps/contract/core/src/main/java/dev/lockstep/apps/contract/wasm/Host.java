package dev.lockstep.apps.contract.wasm;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The functions that a contract imports, for one call. */
@NullMarked
final class Host {
  static final String MODULE = "env";

  /** All of CosmWasm's imports. Contracts import many that they never call. */
  static final Map<String, String> SIGNATURES =
      Map.ofEntries(
          Map.entry("abort", "i:"),
          Map.entry("debug", "i:"),
          Map.entry("db_read", "i:i"),
          Map.entry("db_write", "ii:"),
          Map.entry("db_remove", "i:"),
          Map.entry("db_scan", "iii:i"),
          Map.entry("db_next", "i:i"),
          Map.entry("db_next_key", "i:i"),
          Map.entry("db_next_value", "i:i"),
          Map.entry("addr_validate", "i:i"),
          Map.entry("addr_canonicalize", "ii:i"),
          Map.entry("addr_humanize", "ii:i"),
          Map.entry("query_chain", "i:i"),
          Map.entry("secp256k1_verify", "iii:i"),
          Map.entry("secp256k1_recover_pubkey", "iii:l"),
          Map.entry("secp256r1_verify", "iii:i"),
          Map.entry("secp256r1_recover_pubkey", "iii:l"),
          Map.entry("ed25519_verify", "iii:i"),
          Map.entry("ed25519_batch_verify", "iii:i"),
          Map.entry("bls12_381_aggregate_g1", "ii:i"),
          Map.entry("bls12_381_aggregate_g2", "ii:i"),
          Map.entry("bls12_381_pairing_equality", "iiii:i"),
          Map.entry("bls12_381_hash_to_g1", "iiii:i"),
          Map.entry("bls12_381_hash_to_g2", "iiii:i"));

  private static final int MAX_VALUE_BYTES = 128 << 10;
  private static final int MAX_ADDRESS_BYTES = 256;
  private static final int MAX_MESSAGE_BYTES = 1 << 10;

  /** A client's identity, in the one form in which it is a sender, or a contract's address. */
  static final Pattern ADDRESS =
      Pattern.compile("c[1-9a-f][0-9a-f]{0,15}-(0|[1-9a-f][0-9a-f]{0,15})|k[0-9a-f]{32}");

  private final Storage storage;
  private final Querier querier;
  private final Gas gas;
  private final Rules rules;
  private final List<Cursor> cursors = new ArrayList<>();

  /** The range that an iterator has not returned yet. */
  private record Cursor(byte @Nullable [] from, byte @Nullable [] to, boolean ascending) {
    long bytes() {
      return (from == null ? 0L : from.length) + (to == null ? 0 : to.length);
    }

    Cursor after(byte[] key) {
      return ascending
          ? new Cursor(Arrays.copyOf(key, key.length + 1), to, true)
          : new Cursor(from, key, false);
    }
  }

  Host(Storage storage, Querier querier, Gas gas, Rules rules) {
    this.rules = rules;
    this.querier = querier;
    this.storage = storage;
    this.gas = gas;
  }

  /** Returns the function's result, or anything if it has none. */
  long call(String function, Machine machine, long[] arguments) {
    Regions regions = new Regions(machine, gas);
    if (function.startsWith("db_")) {
      gas.charge(Gas.STORE_ACCESS);
    }
    return switch (function) {
      case "debug" -> 0;
      case "abort" ->
          throw new Trap(
              "it aborted: "
                  + new String(regions.readUpTo(arguments[0], MAX_MESSAGE_BYTES), UTF_8));
      case "db_read" -> {
        byte[] value = storage.get(key(regions, arguments[0]));
        yield value == null ? 0 : regions.allocate(value);
      }
      case "db_write" ->
          set(key(regions, arguments[0]), regions.read(arguments[1], MAX_VALUE_BYTES, "a value"));
      case "db_remove" -> set(key(regions, arguments[0]), null);
      case "db_scan" -> scan(regions, arguments);
      case "db_next", "db_next_key", "db_next_value" -> next(function, regions, (int) arguments[0]);
      case "addr_validate", "addr_canonicalize", "addr_humanize" -> address(regions, arguments);
      case "query_chain" ->
          regions.allocate(
              querier.ask(
                  () -> regions.read(arguments[0], MAX_VALUE_BYTES, "a query"),
                  heldPages(machine)));
      default -> throw new Trap("it called " + function + ", which is not available");
    };
  }

  private int heldPages(Machine machine) {
    return machine.memory().pages() + (rules.followsWasmd() ? machine.stackPages() : 0);
  }

  private byte[] key(Regions regions, long pointer) {
    return regions.read(pointer, rules.keyBytes(), "a key");
  }

  private long set(byte[] key, byte @Nullable [] value) {
    if (value != null) {
      gas.charge((long) Gas.STORED_BYTE * (key.length + value.length));
    }
    storage.set(key, value);
    return 0;
  }

  private long scan(Regions regions, long[] arguments) {
    int order = (int) arguments[2];
    if (order != 1 && order != 2) {
      throw new Trap("it asked for an order that is neither 1 nor 2");
    }
    Cursor cursor =
        new Cursor(
            (int) arguments[0] == 0 ? null : key(regions, arguments[0]),
            (int) arguments[1] == 0 ? null : key(regions, arguments[1]),
            order == 1);
    payForKeeping(cursor.bytes());
    cursors.add(cursor);
    return cursors.size();
  }

  /** A cursor's keys stay on the heap until the entry point returns, as written ones do. */
  private void payForKeeping(long bytes) {
    if (rules.followsWasmd()) {
      gas.charge(Gas.STORED_BYTE * bytes);
    }
  }

  private long next(String function, Regions regions, int iterator) {
    if (iterator < 1 || iterator > cursors.size()) {
      throw new Trap("it used an iterator that it does not have");
    }
    Cursor cursor = cursors.get(iterator - 1);
    if (rules.followsWasmd()) {
      gas.charge(cursor.bytes());
    }
    Map.Entry<byte[], byte[]> entry = storage.first(cursor.from, cursor.to, cursor.ascending);
    if (entry == null) {
      return function.equals("db_next") ? regions.allocate(new byte[2 * Integer.BYTES]) : 0;
    }
    byte[] key = entry.getKey();
    byte[] value = entry.getValue();
    cursors.set(iterator - 1, cursor.after(key));
    gas.charge((key.length + value.length) / Gas.BULK_BYTES);
    payForKeeping(key.length);
    return regions.allocate(
        switch (function) {
          case "db_next_key" -> key;
          case "db_next_value" -> value;
          // Each of the two is followed by its length.
          default ->
              ByteBuffer.allocate(key.length + value.length + 2 * Integer.BYTES)
                  .put(key)
                  .putInt(key.length)
                  .put(value)
                  .putInt(value.length)
                  .array();
        });
  }

  /** The canonical form of an address is its text. Returns 0, or the region of an error. */
  private static long address(Regions regions, long[] arguments) {
    byte[] address = regions.read(arguments[0], MAX_ADDRESS_BYTES, "an address");
    if (!ADDRESS.matcher(new String(address, ISO_8859_1)).matches()) {
      return regions.allocate(
          "not the identity of a client or the address of a contract".getBytes(UTF_8));
    }
    if (arguments.length > 1) {
      regions.write(arguments[1], address);
    }
    return 0;
  }
}
