package dev.lockstep.cli;

import dev.lockstep.api.MessageContext;
import dev.lockstep.api.Service;
import dev.lockstep.api.Snapshot;
import dev.lockstep.api.VersionedService;
import dev.lockstep.services.Services;
import java.io.IOException;
import java.io.InputStream;

/** The map of lists with a second version, which changes nothing. */
public final class VersionedMap implements Service, VersionedService {
  private final Service map = Services.create("map");

  @Override
  public int version() {
    return 2;
  }

  @Override
  public byte[] executeOrdered(byte[] command, MessageContext context) {
    return map.executeOrdered(command, context);
  }

  @Override
  public byte[] executeUnordered(byte[] command, MessageContext context) {
    return map.executeUnordered(command, context);
  }

  @Override
  public Snapshot snapshot() {
    return map.snapshot();
  }

  @Override
  public void restore(InputStream in) throws IOException {
    map.restore(in);
  }
}
