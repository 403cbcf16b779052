package dev.lockstep.replica;

import dev.lockstep.api.MessageContext;
import dev.lockstep.api.Service;
import dev.lockstep.api.Snapshot;
import java.io.InputStream;

/** Has no state, answers commands by themselves, and reads by an Error. */
public final class DeadlyService implements Service {
  @Override
  public byte[] executeOrdered(byte[] command, MessageContext context) {
    return command;
  }

  @Override
  public byte[] executeUnordered(byte[] command, MessageContext context) {
    throw new InternalError("for the test"); // as a store does whose disk has failed
  }

  @Override
  public Snapshot snapshot() {
    return out -> {};
  }

  @Override
  public void restore(InputStream in) {}
}
