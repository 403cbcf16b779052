package dev.lockstep.apps.etcd.store;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import dev.lockstep.apps.etcd.proto.KeyValue;
import java.util.Arrays;
import java.util.Comparator;
import org.jspecify.annotations.NullMarked;

/** One put or deletion of a key. Immutable; nobody changes its arrays. */
@NullMarked
final class Version {
  /** What the quota counts for a version beside its key and value. */
  static final int OVERHEAD = 192;

  static final byte[] NOTHING = new byte[0];

  static final Comparator<Version> BY_POSITION =
      (a, b) -> a.mod != b.mod ? Long.compare(a.mod, b.mod) : Integer.compare(a.index, b.index);

  /** The versions of one key are sorted newest first. */
  static final Comparator<Version> BY_KEY =
      (a, b) -> {
        int order = a.key == b.key ? 0 : Arrays.compareUnsigned(a.key, b.key);
        return order != 0 ? order : BY_POSITION.compare(b, a);
      };

  final byte[] key;
  final byte[] value;
  final long create;
  final long mod;

  /** The position among the changes of its revision. */
  final int index;

  /** The number of puts since the key was created; 0 for a deletion. */
  final long count;

  final long lease;

  Version(byte[] key, byte[] value, long create, long mod, int index, long count, long lease) {
    this.key = key;
    this.value = value;
    this.create = create;
    this.mod = mod;
    this.index = index;
    this.count = count;
    this.lease = lease;
  }

  /** A deletion, which also serves as a search key. */
  static Version tombstone(byte[] key, long mod, int index) {
    return new Version(key, NOTHING, 0, mod, index, 0, 0);
  }

  /** The search key that precedes all versions of a key. */
  static Version newest(byte[] key) {
    return tombstone(key, Long.MAX_VALUE, 0);
  }

  /** The same with no more than the start of its value, to be held while a large range is read. */
  Version shortened(int valueBytes) {
    return value.length <= valueBytes
        ? this
        : new Version(key, Arrays.copyOf(value, valueBytes), create, mod, index, count, lease);
  }

  boolean isTombstone() {
    return count == 0;
  }

  long bytes() {
    return (long) OVERHEAD + key.length + value.length;
  }

  KeyValue toMessage(boolean withValue) {
    return KeyValue.newBuilder()
        .setKey(UnsafeByteOperations.unsafeWrap(key))
        .setValue(withValue ? UnsafeByteOperations.unsafeWrap(value) : ByteString.EMPTY)
        .setCreateRevision(create)
        .setModRevision(mod)
        .setVersion(count)
        .setLease(lease)
        .build();
  }
}
