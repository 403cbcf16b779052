package dev.lockstep.services.kv;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.api.AccessControlled;
import dev.lockstep.api.CallKind;
import dev.lockstep.services.command.ByteWriter;
import dev.lockstep.services.command.Remote;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class KeyValueNeedsTest {
  private static List<String> needs(KeyValueOperation operation) {
    ByteWriter command = Remote.command(KeyValueService.FORMAT, operation);
    if (operation == KeyValueOperation.RANGE || operation == KeyValueOperation.COUNT) {
      command.flag(true).bytes("a".getBytes(UTF_8)).flag(false);
    } else {
      command.bytes("a".getBytes(UTF_8));
    }
    return AccessControlled.of(new KeyValueService(), command.toByteArray(), CallKind.ORDERED)
        .stream()
        .map(each ->
            each.name() + " " + new String(each.from(), UTF_8) + (each.to() == null ? "..." : ""))
        .toList();
  }

  @Test
  void eachOperationNamesItsKeys() {
    Map<KeyValueOperation, List<String>> found = new EnumMap<>(KeyValueOperation.class);
    for (KeyValueOperation operation : KeyValueOperation.values()) {
      found.put(operation, needs(operation));
    }

    assertThat(found)
        .isEqualTo(
            Map.of(
                KeyValueOperation.GET, List.of("read a"),
                KeyValueOperation.PUT, List.of("write a"),
                KeyValueOperation.DELETE, List.of("write a"),
                KeyValueOperation.COMPARE_AND_SET, List.of("write a", "read a"),
                KeyValueOperation.RANGE, List.of("read a..."),
                KeyValueOperation.COUNT, List.of("read a...")));
  }
}
