package dev.lockstep.cli;

import dev.lockstep.api.ManagedService;
import dev.lockstep.api.MessageContext;
import dev.lockstep.api.Service;
import dev.lockstep.api.Snapshot;
import dev.lockstep.api.StateSize;
import dev.lockstep.api.VersionedService;
import dev.lockstep.services.map.MapListService;
import java.io.IOException;
import java.io.InputStream;
import java.util.OptionalLong;

/** The map of lists with a second version, which changes nothing. */
public final class VersionedMap implements Service, VersionedService, ManagedService, StateSize {
  private final MapListService map = new MapListService();

  @Override
  public void setApprovals(Approvals approvals) {
    map.setApprovals(approvals);
  }

  @Override
  public long stateBytes() {
    return map.stateBytes();
  }

  @Override
  public OptionalLong quotaBytes() {
    return map.quotaBytes();
  }

  @Override
  public void setFirstQuota(long bytes) {
    map.setFirstQuota(bytes);
  }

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
