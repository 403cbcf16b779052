package dev.lockstep.apps.etcd.store;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.lockstep.apps.etcd.proto.Command;
import dev.lockstep.apps.etcd.proto.PutRequest;
import dev.lockstep.apps.etcd.proto.RequestOp;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * A key that a batch will probably put. Each put reads the version that it replaces.
 *
 * @param readsValue whether it needs that version's value too
 */
@NullMarked
record PutKey(byte[] key, boolean readsValue) {
  /** Nobody pays for these reads, and their commands may still be refused. */
  private static final int MOST = 1024;

  static List<PutKey> of(byte[][] commands) {
    return Stream.of(commands)
        .flatMap(PutKey::of)
        .filter(put -> put.key.length <= DiskVersions.MAX_KEY_BYTES)
        .limit(MOST)
        .toList();
  }

  private static Stream<PutKey> of(byte[] bytes) {
    try {
      Command command = Command.parseFrom(bytes);
      // A transaction usually compares the keys that it puts.
      boolean compares = command.getTxn().getCompareCount() > 0;
      return puts(command)
          .map(put -> new PutKey(put.getKey().toByteArray(), compares || readsValue(put)));
    } catch (InvalidProtocolBufferException malformed) {
      return Stream.empty();
    }
  }

  private static Stream<PutRequest> puts(Command command) {
    return command.hasPut()
        ? Stream.of(command.getPut())
        : command.getTxn().getSuccessList().stream()
            .filter(RequestOp::hasPut)
            .map(RequestOp::getPut);
  }

  static boolean readsValue(PutRequest put) {
    return put.getPrevKv() || put.getIgnoreValue();
  }
}
