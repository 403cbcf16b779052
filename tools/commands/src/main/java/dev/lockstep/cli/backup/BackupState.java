package dev.lockstep.cli.backup;

import dev.lockstep.api.Executable;
import dev.lockstep.api.ServiceHost;
import dev.lockstep.config.ClusterConfig;
import dev.lockstep.protocol.view.View;
import java.io.IOException;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;

/** Reads the service's state in a backup, without a group. */
@NullMarked
public interface BackupState {
  ClusterConfig cluster();

  /** The view that ordered its last instance. */
  View view();

  /** A sentence on who stands for it, by the keys that the backup itself names. */
  String provenance() throws IOException;

  /** Executes it, and gives the service's host to the reader. */
  <T> T read(Function<ServiceHost, Executable> service, Function<ServiceHost, T> reader)
      throws IOException;
}
