package com.acme.fees;

import dev.lockstep.api.MessageContext;
import dev.lockstep.api.Service;
import dev.lockstep.api.Snapshot;
import dev.lockstep.api.VersionedService;
import java.io.IOException;
import java.io.InputStream;

/** A user's service, in several builds. It answers with the version in force. */
public abstract class Fees implements Service, VersionedService {
  /** The build that the managers name. Its migration fails after a command that is not empty. */
  public static final class Approved extends Fees {}

  /** Another build of that version. */
  public static final class Other extends Fees {}

  /** A later fix. */
  public static final class Later extends Fees {
    @Override
    public int version() {
      return 3;
    }
  }

  private int spoiled;

  @Override
  public int version() {
    return 2;
  }

  @Override
  public void onUpgrade(int version) {
    if (spoiled > 0 && this instanceof Approved) {
      throw new IllegalStateException("a value that it cannot convert");
    }
  }

  @Override
  public byte[] executeOrdered(byte[] command, MessageContext context) {
    spoiled |= command.length;
    return executeUnordered(command, context);
  }

  @Override
  public byte[] executeUnordered(byte[] query, MessageContext context) {
    return new byte[] {(byte) context.serviceVersion()};
  }

  @Override
  public Snapshot snapshot() {
    int now = spoiled;
    return out -> out.write(now);
  }

  @Override
  public void restore(InputStream in) throws IOException {
    spoiled = in.read();
  }
}
