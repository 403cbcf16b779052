package dev.lockstep.replica.execution;

import static java.util.Objects.requireNonNull;

import dev.lockstep.network.wire.VersionsQuery;
import dev.lockstep.protocol.bytes.CodecLimits;
import dev.lockstep.protocol.bytes.DecodeException;
import dev.lockstep.protocol.bytes.Decoder;
import dev.lockstep.protocol.view.RulesVersion;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/**
 * The version under which the service executes (RULES 49). It stays below the version of the view
 * after a migration has failed. Replicated state, on the executing thread.
 *
 * <pre>
 * host part   u8 2 and i32 version, only while that is below the view's; then the {@link KeyTable}
 * </pre>
 */
@NullMarked
public final class VersionInForce {
  private static final byte MARK = 2;
  private static final int BYTES = 1 + Integer.BYTES;

  private record Versions(int ofView, int inForce, String failure) {}

  /** By the instance from which they hold. Each switch adds one. */
  private final NavigableMap<Long, Versions> since = new TreeMap<>();

  private volatile Versions now = new Versions(1, 1, "");

  /** What the last host part said, or 0. */
  private int restored;

  public VersionInForce() {
    since.put(0L, now);
  }

  /** Takes its own bytes from a checkpoint's host part, and returns the rest. */
  byte[] restore(byte[] hostPart) throws DecodeException {
    restored = 0;
    if (hostPart.length == 0 || hostPart[0] != MARK) {
      return hostPart;
    }
    Decoder in = new Decoder(hostPart, CodecLimits.DEFAULTS);
    in.u8();
    int version = in.i32();
    if (version < 1) {
      throw in.refuse("the service has no version " + version);
    }
    restored = version;
    return Arrays.copyOfRange(hostPart, BYTES, hostPart.length);
  }

  /** Begins with the state that was restored last, whose view names this version. */
  void startIn(int ofView) {
    since.clear();
    set(0, ofView, restored == 0 ? ofView : Math.min(restored, ofView), "");
  }

  /** The host part of a checkpoint after this instance. Its bytes are made on any thread. */
  Supplier<byte[]> fix(long instance, Supplier<byte[]> rest) {
    Versions then = requireNonNull(since.floorEntry(instance)).getValue();
    return () -> {
      byte[] keys = rest.get();
      return then.inForce == then.ofView
          ? keys
          : ByteBuffer.allocate(BYTES + keys.length)
              .put(MARK)
              .putInt(then.inForce)
              .put(keys)
              .array();
    };
  }

  /** Records the outcome of a switch. The failure is empty if there was none. */
  void set(long instance, int ofView, int inForce, String failure) {
    now = new Versions(ofView, inForce, failure);
    since.put(instance, now);
  }

  /** Undoes this instance and all later ones. */
  void rollBack(long instance) {
    since.tailMap(instance, true).clear();
    now = requireNonNull(since.lastEntry()).getValue();
  }

  /** Any thread. */
  public VersionsQuery get() {
    Versions seen = now;
    return new VersionsQuery(RulesVersion.NEWEST, seen.ofView, seen.inForce);
  }

  /** Why the latest migration failed, if this process has seen that. Any thread. */
  public String failure() {
    return now.failure;
  }

  /** Any thread. */
  public Optional<String> warning() {
    VersionsQuery seen = get();
    return seen.isHeld()
        ? Optional.of((failure().isEmpty() ? "" : failure() + ". So ") + seen.describeHold())
        : Optional.empty();
  }
}
