package dev.lockstep.replica.runtime;

import dev.lockstep.protocol.replica.Replica;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;

/** Lets a background thread ask the protocol core. */
@NullMarked
public record CoreAccess(ProtocolLoop protocol) {
  private static final long WAIT_MILLIS = 2000;

  /** Throws if the loop is stuck or the replica has stopped. */
  public <T> T ask(Function<Replica, T> question) throws IOException {
    try {
      return protocol
          .ask(
              () -> {
                CompletableFuture<T> answer = new CompletableFuture<>();
                protocol.feed(core -> answer.complete(question.apply(core)));
                return answer.getNow(null);
              },
              WAIT_MILLIS)
          .orElseThrow(() -> new IOException("the replica's protocol thread does not answer"));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("it was interrupted");
    }
  }

  public boolean isTakingCheckpoint() throws IOException {
    return ask(core -> core.extraCheckpoints().isBusy());
  }

  public void takeCheckpointFrom(long instance) {
    protocol.post(core -> core.extraCheckpoints().takeFrom(instance));
  }

  /** Returns whether one is on its way because of this. */
  public boolean takeCheckpointSoon() throws IOException {
    return ask(core -> {
      boolean wasBusy = core.extraCheckpoints().isBusy();
      core.checkpointSoon();
      return !wasBusy && core.extraCheckpoints().isBusy();
    });
  }

  public long lastDelivered() {
    return protocol.status().lastDelivered();
  }
}
