package org.example;

import dev.lockstep.api.MessageContext;
import dev.lockstep.api.Service;
import dev.lockstep.api.Snapshot;
import java.io.InputStream;

/** A user's service whose reply is different each time. */
public final class Moody implements Service {
  private byte calls;

  @Override
  public byte[] executeOrdered(byte[] command, MessageContext context) {
    return new byte[] {calls++};
  }

  @Override
  public byte[] executeUnordered(byte[] command, MessageContext context) {
    return command;
  }

  @Override
  public Snapshot snapshot() {
    return out -> {};
  }

  @Override
  public void restore(InputStream in) {}
}
