package dev.lockstep.cli;

import dev.lockstep.api.Executable;
import dev.lockstep.api.ServiceHost;
import dev.lockstep.cli.cluster.ChosenService;
import dev.lockstep.config.ServiceRecord;
import java.io.IOException;
import org.jspecify.annotations.NullMarked;

/** Makes services outside a replica, by the names that {@code --service} takes. */
@NullMarked
public final class ServiceObjects {
  private ServiceObjects() {}

  /**
   * A service in its first state.
   *
   * @throws IOException with one sentence if there is no such service
   */
  public static Executable create(String service, String classpath, ServiceHost host)
      throws IOException {
    try {
      return new ChosenService(new ServiceRecord(service, classpath), false).create(host);
    } catch (IllegalArgumentException e) {
      throw new IOException(e.getMessage(), e);
    }
  }
}
