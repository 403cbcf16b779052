package dev.lockstep.services.map;

import static dev.lockstep.services.map.MapOperation.CONTAINS;
import static dev.lockstep.services.map.MapOperation.ENTRIES;
import static dev.lockstep.services.map.MapOperation.GET;
import static dev.lockstep.services.map.MapOperation.GET_ENTRY;
import static dev.lockstep.services.map.MapOperation.NAMES;
import static dev.lockstep.services.map.MapOperation.SIZE;
import static dev.lockstep.services.map.MapOperation.SIZE_OF;

import dev.lockstep.api.CallKind;
import dev.lockstep.services.command.ByteWriter;
import dev.lockstep.testkit.AccessTable;
import dev.lockstep.testkit.LocalCluster;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("integration")
class MapAccessTest {
  private static final Set<MapOperation> READS =
      Set.of(SIZE, CONTAINS, GET, NAMES, SIZE_OF, GET_ENTRY, ENTRIES);

  /**
   * The policy decides by the operation and the table's name, before the service reads the rest.
   */
  private static byte[] command(MapOperation operation) {
    return new ByteWriter()
        .u8(MapListService.FORMAT)
        .u8(operation.ordinal())
        .bytes(new byte[] {1})
        .i32(0)
        .toByteArray();
  }

  @Test
  void eachRoleMayDoOnlyItsOwn() {
    try (LocalCluster<MapListService> cluster =
        LocalCluster.builder(1, 0, MapListService::new).managed().start()) {
      byte[] size = new ByteWriter().u8(MapListService.FORMAT).u8(SIZE.ordinal()).toByteArray();
      AccessTable<MapOperation> table =
          new AccessTable<>(cluster, () -> cluster.client().invokeUnordered(size));
      for (MapOperation operation : MapOperation.values()) {
        if (READS.contains(operation)) {
          table.check(operation, CallKind.ORDERED, command(operation), "writer", "reader");
          table.check(operation, CallKind.UNORDERED, command(operation), "writer", "reader");
        } else {
          table.check(operation, CallKind.ORDERED, command(operation), "writer");
        }
      }
    }
  }
}
