package dev.lockstep.sql.server.checkpoint;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.sql.server.engine.EngineTransaction;
import dev.lockstep.sql.server.engine.EngineTransaction.RowConsumer;
import dev.lockstep.sql.server.engine.TableInfo;
import java.lang.reflect.Proxy;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class VerificationTest {
  private interface Scan {
    void into(RowConsumer consumer) throws SQLException;
  }

  @Test
  void aReadableTableIsDigested() {
    assertThat(verify(consumer -> consumer.accept(new Object[] {1}))).containsExactly("digest");
  }

  @Test
  void anUnreadableTableBreaksTheDatabase() {
    Scan failing =
        consumer -> {
          throw new SQLException("invalid page");
        };
    assertThat(verify(failing)).containsExactly("broken");
  }

  @Test
  void aTemporaryFileThatFailsLeavesTheDatabaseAlone() {
    Scan spilling =
        consumer -> {
          Thread.currentThread().interrupt(); // fails the next write to a file channel
          byte[] value = new byte[1 << 20];
          for (long bytes = 0; bytes < Runtime.getRuntime().maxMemory(); bytes += value.length) {
            consumer.accept(new Object[] {value});
          }
        };
    assertThat(verify(spilling)).isEmpty();
  }

  private List<String> verify(Scan scan) {
    EngineTransaction reader =
        (EngineTransaction)
            Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {EngineTransaction.class},
                (proxy, method, arguments) -> {
                  if (method.getName().equals("forEachRow")) {
                    scan.into((RowConsumer) arguments[1]);
                  }
                  return null;
                });
    List<TableInfo> keyless = List.of(new TableInfo("public", "t", List.of(), List.of()));
    List<String> events = new ArrayList<>();
    try (Verification verification =
        new Verification(0, 1, new byte[0], bytes -> bytes, (id, bytes, signature) -> true)) {
      verification.sendTo((client, digest) -> events.add("digest"));
      verification.begin(1, new UUID(0, 1), reader, keyless, broken -> events.add("broken"));
      verification.awaitReaders();
    }
    return events;
  }
}
