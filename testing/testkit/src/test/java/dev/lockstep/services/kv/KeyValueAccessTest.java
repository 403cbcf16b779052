package dev.lockstep.services.kv;

import dev.lockstep.api.CallKind;
import dev.lockstep.services.command.ByteWriter;
import dev.lockstep.testkit.AccessTable;
import dev.lockstep.testkit.LocalCluster;
import java.util.Arrays;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("integration")
class KeyValueAccessTest {
  private static final byte[] KEY = {1};

  @Test
  void eachRoleMayDoOnlyItsOwn() {
    try (LocalCluster<KeyValueService> cluster =
        LocalCluster.builder(1, 0, KeyValueService::new).managed().start()) {
      byte[] get = start(KeyValueOperation.GET).bytes(KEY).toByteArray();
      AccessTable<KeyValueOperation> table =
          new AccessTable<>(cluster, () -> cluster.client().invokeUnordered(get));
      for (KeyValueOperation operation : KeyValueOperation.values()) {
        ByteWriter command = start(operation);
        boolean isRead =
            Arrays.asList(KeyValueOperation.GET, KeyValueOperation.RANGE, KeyValueOperation.COUNT)
                .contains(operation);
        byte[] bytes =
            (switch (operation) {
                  case GET, DELETE -> command.bytes(KEY);
                  case PUT -> command.bytes(KEY).bytes(KEY);
                  case COMPARE_AND_SET -> command.bytes(KEY).u8(0).flag(true).bytes(KEY);
                  case RANGE -> command.flag(false).flag(false).i32(10);
                  case COUNT -> command.flag(false).flag(false);
                })
                .toByteArray();
        table.check(operation, CallKind.ORDERED, bytes, "writer", isRead ? "reader" : "writer");
        if (isRead) {
          table.check(operation, CallKind.UNORDERED, bytes, "writer", "reader");
        }
      }
    }
  }

  private static ByteWriter start(KeyValueOperation operation) {
    return new ByteWriter().u8(KeyValueService.FORMAT).u8(operation.ordinal());
  }
}
