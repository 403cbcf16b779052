package dev.lockstep.replica;

import dev.lockstep.protocol.replica.Replica;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;

/** Lets a background thread ask the protocol core. */
@NullMarked
record CoreAccess(ProtocolLoop protocol) {
  /** Throws if the loop is stuck or the replica has stopped. */
  <T> T ask(Function<Replica, T> question) throws IOException {
    CompletableFuture<T> answer = new CompletableFuture<>();
    protocol.post(core -> answer.complete(question.apply(core)));
    try {
      return answer.orTimeout(2, TimeUnit.SECONDS).join();
    } catch (CompletionException e) {
      throw new IOException("the replica's protocol thread does not answer", e);
    }
  }

  boolean isTakingCheckpoint() throws IOException {
    return ask(core -> core.extraCheckpoints().isBusy());
  }

  void takeCheckpointFrom(long instance) {
    protocol.post(core -> core.extraCheckpoints().takeFrom(instance));
  }

  long lastDelivered() {
    return protocol.status().lastDelivered();
  }
}
