package dev.lockstep.api;

import org.jspecify.annotations.NullMarked;

/** A service that can execute a later version than it says. */
@NullMarked
record RaisedVersion(VersionedService service, int version) implements VersionedService {
  @Override
  public int oldestVersion() {
    return service.oldestVersion();
  }

  @Override
  public void onUpgrade(int next) {
    service.onUpgrade(next);
  }

  @Override
  public void onUpgrade(int next, long numberFloor) {
    service.onUpgrade(next, numberFloor);
  }
}
