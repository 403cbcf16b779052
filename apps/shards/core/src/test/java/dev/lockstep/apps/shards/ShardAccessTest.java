package dev.lockstep.apps.shards;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.lockstep.api.CallKind;
import dev.lockstep.api.ForbiddenException;
import dev.lockstep.api.Need;
import dev.lockstep.config.LimitsBuilder;
import dev.lockstep.protocol.view.Access;
import dev.lockstep.services.command.ByteWriter;
import dev.lockstep.services.kv.KeyValueService;
import dev.lockstep.testkit.AccessTable;
import dev.lockstep.testkit.LocalCluster;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(300)
class ShardAccessTest {
  private static final int GET = 0;
  private static final int PUT = 1;
  private static final byte[] KEY = {'k'};
  private static final Move SLICE = new Move("a", "b", 2, KeyRange.only(KEY));

  @Test
  void eachRoleMayDoOnlyItsOwn(@TempDir Path folder) {
    try (LocalCluster<Shard> cluster =
        LocalCluster.builder(1, 0, () -> Shard.around(new KeyValueService()))
            .managed()
            .onDisk(folder)
            .limits(LimitsBuilder.defaults().requestBytes(Setup.REQUEST_BYTES).build())
            .start()) {
      Group group = new Group("a", cluster.config(), cluster.client());
      Groups groups = new Groups(List.of(group));
      new Setup(groups, Map.of("a", cluster.managerKeys())).join();
      ShardedStore store = new ShardedStore(new ShardRouter(groups, LocalStore.TIMEOUT));
      byte[] put =
          new ByteWriter().u8(KeyValueCommand.FORMAT).u8(PUT).bytes(KEY).bytes(KEY).toByteArray();
      byte[] get = new ByteWriter().u8(KeyValueCommand.FORMAT).u8(GET).bytes(KEY).toByteArray();
      byte[] status = Operation.STATUS.with(out -> {});
      AccessTable<Operation> table =
          new AccessTable<>(
              cluster,
              () ->
                  new byte[][] {
                    cluster.client().invokeUnordered(status),
                    cluster.client().invokeUnordered(Operation.CALL.with(get))
                  });
      for (Operation operation : Operation.values()) {
        byte[] command =
            switch (operation) {
              case CALL -> operation.with(put);
              case CALL_IN_TENURE -> operation.with(out -> out.i64(1).bytes(put));
              case BYTES, TENURE, HANDOVERS -> operation.with(SLICE.range()::writeTo);
              default -> operation.with(SLICE::writeTo);
            };
        String[] roles =
            switch (operation) {
              case CALL, CALL_IN_TENURE, VIEWS, EXPECT, RELEASE, PLAN, SEAL, CANCEL, ADOPT, DROP ->
                  new String[] {"writer"};
              case FETCH, ATTEST_SEALED, LOAD, BYTES -> new String[] {"writer", "reader"};
              case STATUS,
                  TENURE,
                  HANDOVERS,
                  JOIN,
                  APPOINT,
                  INTRODUCE,
                  REWRITE,
                  ATTEST_ADOPTED,
                  ATTEST_READY ->
                  new String[] {"writer", "reader", "monitor"};
            };
        table.check(operation, CallKind.ORDERED, command, roles);
      }
      table.check(Operation.CALL, CallKind.ORDERED, Operation.CALL.with(get), "writer", "reader");
      table.check(
          Operation.LOAD, CallKind.DIRECT, Operation.LOAD.with(out -> {}), "writer", "reader");

      Groups asReader =
          new Groups(
              List.of(new Group("a", cluster.config(), cluster.enrol("bob", Access.READER))));
      ShardedStore reader = new ShardedStore(new ShardRouter(asReader, LocalStore.TIMEOUT));
      assertThat(reader.get(KEY).isPresent()).isEqualTo(store.get(KEY).isPresent()).isTrue();
      assertThatThrownBy(() -> reader.put(KEY, KEY))
          .isInstanceOf(ForbiddenException.class)
          .hasMessageContaining("lockstep grant");

      assertThat(cluster.service(0).needs(Operation.CALL.with(put), CallKind.ORDERED))
          .extracting(Need::from)
          .containsExactly(KEY);
    }
  }
}
