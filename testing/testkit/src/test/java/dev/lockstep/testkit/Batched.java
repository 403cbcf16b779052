package dev.lockstep.testkit;

import dev.lockstep.api.BatchExecutable;
import dev.lockstep.api.MessageContext;
import dev.lockstep.api.Recoverable;
import dev.lockstep.api.Snapshot;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;

/** {@link Scripted} as a service that takes whole batches. */
final class Batched implements BatchExecutable, Recoverable {
  private final Scripted single = new Scripted();

  @Override
  public byte[][] executeOrdered(byte[][] commands, List<MessageContext> contexts) {
    byte[][] replies = new byte[commands.length][];
    for (int i = 0; i < commands.length; i++) {
      replies[i] = single.executeOrdered(commands[i], contexts.get(i));
    }
    return replies;
  }

  @Override
  public byte[] executeUnordered(byte[] command, MessageContext context) {
    return single.executeUnordered(command, context);
  }

  @Override
  public Snapshot snapshot() {
    return single.snapshot();
  }

  @Override
  public void restore(InputStream in) throws IOException {
    single.restore(in);
  }
}
