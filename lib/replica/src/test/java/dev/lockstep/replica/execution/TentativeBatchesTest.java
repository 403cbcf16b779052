package dev.lockstep.replica.execution;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.api.Attesting;
import dev.lockstep.api.DirectQueries;
import dev.lockstep.api.Executable;
import dev.lockstep.api.MessageContext;
import dev.lockstep.api.Recoverable;
import dev.lockstep.api.SingleExecutable;
import dev.lockstep.api.Snapshot;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TentativeBatchesTest implements Recoverable {
  private final TentativeBatches batches = new TentativeBatches(this);
  private boolean reverts;
  private int value;
  private int open;
  private int restored;

  @Override
  public Snapshot snapshot() {
    int now = value;
    open++;
    Snapshot content =
        new Snapshot() {
          @Override
          public void writeTo(OutputStream out) throws IOException {
            out.write(now);
          }

          @Override
          public void close() {
            open--;
          }
        };
    return reverts ? content.revertedBy(() -> value = now) : content;
  }

  @Override
  public void restore(InputStream in) throws IOException {
    value = in.read();
    restored++;
  }

  private void run(int instance) {
    batches.run(
        new MessageContext.BatchContext(instance - 1, 0, 0, 0, 0),
        () -> {
          value = instance;
          return new ServiceWork.Executed(instance, List.of(), List.of());
        });
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void rollbackRestoresTheStateBeforeTheInstance(boolean withRevert) {
    reverts = withRevert;
    IntStream.rangeClosed(1, 4).forEach(this::run);

    assertThat(batches.rollBack(3).instance()).isEqualTo(2);
    assertThat(value).isEqualTo(2);
    assertThat(batches.confirm().instance()).isEqualTo(1);
    batches.rollBack(2);

    assertThat(value).isEqualTo(1);
    assertThat(restored).isEqualTo(withRevert ? 0 : 2);
    assertThat(open).isZero();
  }

  @Test
  void checkpointHoldsOnlyDeliveredBatchesAndOutlivesARollback() throws IOException {
    IntStream.rangeClosed(1, 3).forEach(this::run);
    batches.confirm();
    ByteArrayOutputStream content = new ByteArrayOutputStream();

    try (Snapshot checkpoint = batches.deliveredState()) {
      batches.rollBack(2);
      run(9);
      checkpoint.writeTo(content);
    }
    batches.close();

    assertThat(content.toByteArray()).containsExactly(1);
    assertThat(open).isZero();
  }

  @Override
  public boolean allowsTentativeExecution() {
    return true;
  }

  private static Executable serviceThatIs(Class<?> also) {
    return (Executable)
        Proxy.newProxyInstance(
            also.getClassLoader(),
            new Class<?>[] {SingleExecutable.class, also},
            (a, b, c) -> null);
  }

  @Test
  void servicesWithDirectQueriesOrAttestationsNeverRunAhead() {
    assertThat(TentativeBatches.areAllowed(serviceThatIs(Recoverable.class), this)).isTrue();
    assertThat(TentativeBatches.areAllowed(serviceThatIs(DirectQueries.class), this)).isFalse();
    assertThat(TentativeBatches.areAllowed(serviceThatIs(Attesting.class), this)).isFalse();
  }
}
