package dev.lockstep.services.kv;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.services.command.ByteWriter;
import dev.lockstep.services.command.Remote;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class KeyValueWritesTest {
  private static ByteWriter onKey(KeyValueOperation operation) {
    return Remote.command(KeyValueService.FORMAT, operation).bytes("pay".getBytes(UTF_8));
  }

  private static Optional<String> described(ByteWriter command) {
    return KeyValueWrites.describe(command.toByteArray());
  }

  @Test
  void differentWritesReadDifferently() {
    assertThat(described(onKey(KeyValueOperation.PUT).bytes("a \"b\"".getBytes(UTF_8))))
        .hasValue("put \"pay\" = \"a \\\"b\\\"\"");
    assertThat(described(onKey(KeyValueOperation.PUT).bytes(new byte[0])))
        .hasValue("put \"pay\" = \"\"");
    assertThat(described(onKey(KeyValueOperation.PUT).bytes(new byte[] {10, -1})))
        .hasValue("put \"pay\" = 0x0aff");
    assertThat(described(onKey(KeyValueOperation.DELETE))).hasValue("delete \"pay\"");
    assertThat(
            described(
                onKey(KeyValueOperation.COMPARE_AND_SET)
                    .u8(Expectation.Kind.VERSION.ordinal())
                    .i64(7)
                    .flag(false)))
        .hasValue("delete \"pay\" if it has version 7");
  }

  @Test
  void whatTheServiceRefusesIsNotDescribed() {
    assertThat(described(onKey(KeyValueOperation.PUT))).isEmpty();
    assertThat(described(onKey(KeyValueOperation.DELETE).u8(0))).isEmpty();
    assertThat(KeyValueWrites.describe(new byte[0])).isEmpty();
  }
}
