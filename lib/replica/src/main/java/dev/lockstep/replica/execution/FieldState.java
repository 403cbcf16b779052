package dev.lockstep.replica.execution;

import dev.lockstep.api.Executable;
import dev.lockstep.api.Recoverable;
import dev.lockstep.api.Snapshot;
import dev.lockstep.api.StoredService;
import dev.lockstep.gate.ServiceGate;
import dev.lockstep.replica.ServiceReplica;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.zip.CRC32C;
import java.util.zip.CheckedOutputStream;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The state that a user's service keeps in its fields. No effect digest covers it, so its snapshot
 * is summed instead.
 */
@NullMarked
public final class FieldState {
  private static final Logger LOG = LoggerFactory.getLogger(FieldState.class);

  private FieldState() {}

  /** Built-in services keep their results by the versions of their rules. */
  public static boolean isKeptBy(Executable service) {
    Executable own = ServiceReplica.innermost(service);
    return own instanceof Recoverable
        && !(own instanceof StoredService)
        && !ServiceGate.isBuiltIn(own.getClass());
  }

  /** Empty if the snapshot fails or takes longer than the limit. On the executing thread. */
  static OptionalLong checksum(Executable service, Duration limit) {
    long start = System.nanoTime();
    CRC32C sum = new CRC32C();
    OutputStream timed =
        new CheckedOutputStream(OutputStream.nullOutputStream(), sum) {
          @Override
          public void write(byte[] bytes, int from, int length) throws IOException {
            if (System.nanoTime() - start > limit.toNanos()) {
              throw new IOException("it takes over " + limit.toSeconds() + " s");
            }
            super.write(bytes, from, length);
          }
        };
    try (Snapshot snapshot = ((Recoverable) ServiceReplica.innermost(service)).snapshot();
        OutputStream out = new BufferedOutputStream(timed)) {
      snapshot.writeTo(out);
    } catch (IOException | RuntimeException e) {
      LOG.warn("the service's snapshot has no checksum: {}", e.toString());
      return OptionalLong.empty();
    }
    return OptionalLong.of(sum.getValue());
  }
}
