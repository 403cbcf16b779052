package dev.lockstep.services.map;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.api.AccessControlled;
import dev.lockstep.api.CallKind;
import dev.lockstep.services.command.Remote;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class MapNeedsTest {
  private static String needs(MapOperation operation) {
    byte[] command = Remote.command(MapListService.FORMAT, operation).text("table").toByteArray();
    return AccessControlled.of(new MapListService(), command, CallKind.ORDERED).stream()
        .map(each -> each.name() + (each.to() == null ? " all" : ""))
        .collect(Collectors.joining(", "));
  }

  @Test
  void eachOperationNamesItsTable() {
    assertThat(
            Stream.of(MapOperation.values())
                .collect(
                    Collectors.groupingBy(
                        MapNeedsTest::needs,
                        Collectors.mapping(Enum::name, Collectors.joining(" ")))))
        .isEqualTo(
            Map.of(
                "read all", "SIZE NAMES",
                "write all", "CLEAR",
                "read", "CONTAINS GET SIZE_OF GET_ENTRY ENTRIES",
                "write", "SET DELETE PUT_ENTRY",
                "write, read", "PUT PUT_IF_ABSENT REMOVE SET_ENTRY REMOVE_ENTRY"));
  }
}
