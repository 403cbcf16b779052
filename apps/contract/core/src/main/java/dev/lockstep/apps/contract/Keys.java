package dev.lockstep.apps.contract;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.NullMarked;

/** The keys of the store. Each is one letter, and a name whose length is fixed for that letter. */
@NullMarked
final class Keys {
  static final byte[] DEPLOYERS = {'d'};

  /** The second of the group's time in which the clients used the gas under {@link #gas}. */
  static final byte[] SECOND = {'t'};

  static final byte[] FIRST_GAS = {'g'};
  static final byte[] AFTER_GAS = {'h'};

  /** Holds the {@link ContractLimits}, once the managers have set them. */
  static final byte[] LIMITS = {'l'};

  /** Holds the i64 number of modules. */
  static final byte[] CODE_COUNT = {'I'};

  /** Holds the i64 bytes that they count for. */
  static final byte[] CODE_BYTES = {'B'};

  private Keys() {}

  static byte[] gas(String client) {
    return of("g" + client);
  }

  static byte[] module(String hash) {
    return of("m" + hash);
  }

  /** The size of a module, which tells a call that the module exists and what it costs. */
  static byte[] moduleSize(String hash) {
    return of("n" + hash);
  }

  /** Holds i64 bytes of storage, and the hash of the code. */
  static byte[] contract(String address) {
    return of("c" + address);
  }

  /** Precedes the keys of a contract. */
  static byte[] storage(String address) {
    return of("s" + address + "/");
  }

  /**
   * Precedes the rests of the long keys that have this link; see {@link ContractStorage}. Like
   * {@link #storage}, it ends with a slash.
   */
  static byte[] rests(byte[] link) {
    return of("u" + Programs.hash(link) + "/");
  }

  /** The first key beyond those with a prefix that ends with a slash. */
  static byte[] after(byte[] prefix) {
    byte[] after = prefix.clone();
    after[after.length - 1] = '0';
    return after;
  }

  /** Holds the hash. */
  static byte[] codeHash(long id) {
    return ByteBuffer.allocate(1 + Long.BYTES).put((byte) 'i').putLong(id).array();
  }

  /** Holds the i64 number of the code. */
  static byte[] codeId(String hash) {
    return of("j" + hash);
  }

  /**
   * Holds the creator, the admin, the label and the root of a contract. One of version 1 has none.
   */
  static byte[] details(String address) {
    return of("a" + address);
  }

  /** Holds the i64 bytes of all contracts that this one has created, directly or not. */
  static byte[] offspring(String root) {
    return of("o" + root);
  }

  /** Holds the i64 number of keys that a contract has deleted, up to a limit. */
  static byte[] deletions(String address) {
    return of("x" + address);
  }

  /** Marks a client that has made a call. */
  static byte[] caller(String address) {
    return of("e" + address);
  }

  static byte[] join(byte[] prefix, byte[] key) {
    byte[] joined = Arrays.copyOf(prefix, prefix.length + key.length);
    System.arraycopy(key, 0, joined, prefix.length, key.length);
    return joined;
  }

  private static byte[] of(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }
}
