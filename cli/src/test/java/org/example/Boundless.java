package org.example;

import dev.lockstep.api.MessageContext;
import dev.lockstep.api.Service;
import dev.lockstep.api.Snapshot;
import dev.lockstep.api.StateSize;
import java.io.InputStream;
import java.util.OptionalLong;

/** A user's service with a quota of its own, which no heap holds. */
public final class Boundless implements Service, StateSize {
  @Override
  public byte[] executeOrdered(byte[] command, MessageContext context) {
    return command;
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

  @Override
  public long stateBytes() {
    return 0;
  }

  @Override
  public OptionalLong quotaBytes() {
    return OptionalLong.of(1L << 50);
  }
}
