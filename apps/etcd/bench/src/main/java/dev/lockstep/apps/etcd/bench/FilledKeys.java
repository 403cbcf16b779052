package dev.lockstep.apps.etcd.bench;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import dev.lockstep.apps.etcd.proto.KVGrpc;
import dev.lockstep.apps.etcd.proto.PutRequest;
import dev.lockstep.apps.etcd.proto.RangeRequest;
import dev.lockstep.apps.etcd.proto.RequestOp;
import dev.lockstep.apps.etcd.proto.TxnRequest;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/**
 * The keys of a large state, with values that do not compress. They stay in the store, so that the
 * next measurement need not write them again.
 */
@NullMarked
public record FilledKeys(long count) {
  /** The length of each value. */
  public static final int VALUE_BYTES = 1024;

  /** etcd allows 128 operations in a transaction. */
  private static final int PER_TRANSACTION = 128;

  private static ByteString key(long number) {
    return ByteString.copyFromUtf8("/lockstep-bench/filled/" + (10_000_000_000L + number));
  }

  private static PutRequest put(long number) {
    byte[] value = new byte[VALUE_BYTES];
    ThreadLocalRandom.current().nextBytes(value);
    return PutRequest.newBuilder()
        .setKey(key(number))
        .setValue(UnsafeByteOperations.unsafeWrap(value))
        .build();
  }

  PutRequest randomPut() {
    return put(ThreadLocalRandom.current().nextLong(count));
  }

  /** Writes the keys in their order, unless the last one exists. */
  void write(Supplier<KVGrpc.KVBlockingStub> kv, LongConsumer onBytes) {
    if (kv.get().range(RangeRequest.newBuilder().setKey(key(count - 1)).build()).getCount() > 0) {
      return;
    }
    for (long next = 0; next < count; ) {
      TxnRequest.Builder puts = TxnRequest.newBuilder();
      while (next < count && puts.getSuccessCount() < PER_TRANSACTION) {
        puts.addSuccess(RequestOp.newBuilder().setPut(put(next++)));
      }
      kv.get().txn(puts.build());
      onBytes.accept(next * VALUE_BYTES);
    }
  }
}
