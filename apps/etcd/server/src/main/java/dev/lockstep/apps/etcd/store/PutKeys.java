package dev.lockstep.apps.etcd.store;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.lockstep.apps.etcd.proto.Command;
import dev.lockstep.apps.etcd.proto.PutRequest;
import dev.lockstep.apps.etcd.proto.RequestOp;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** Finds the keys that a batch will probably put. Each put reads the version that it replaces. */
@NullMarked
final class PutKeys {
  /** Nobody pays for these reads, and their commands may still be refused. */
  private static final int MOST = 1024;

  private PutKeys() {}

  static List<byte[]> of(byte[][] commands) {
    return Stream.of(commands)
        .flatMap(PutKeys::puts)
        .map(put -> put.getKey().toByteArray())
        .filter(key -> key.length <= DiskVersions.MAX_KEY_BYTES)
        .limit(MOST)
        .toList();
  }

  private static Stream<PutRequest> puts(byte[] bytes) {
    try {
      Command command = Command.parseFrom(bytes);
      return command.hasPut()
          ? Stream.of(command.getPut())
          : command.getTxn().getSuccessList().stream()
              .filter(RequestOp::hasPut)
              .map(RequestOp::getPut);
    } catch (InvalidProtocolBufferException malformed) {
      return Stream.empty();
    }
  }
}
