package dev.lockstep.cli.managers;

import dev.lockstep.cli.InitCommand;
import dev.lockstep.config.ReservedParameters;
import java.util.Map;
import java.util.OptionalLong;
import org.jspecify.annotations.NullMarked;

/** The base of the {@code init} of an application that has a {@link QuotaCommand}. */
@NullMarked
public abstract class StoredInitCommand extends InitCommand {
  private final String application;

  protected StoredInitCommand(String application, Map<String, String> fixed, String requestBytes) {
    super(fixed, requestBytes);
    this.application = application;
  }

  @Override
  protected boolean canStoreOnDisk() {
    return true;
  }

  /** Replicas that are started here get this process's Java options, and so the same heap. */
  @Override
  protected Map<String, String> firstQuota(OptionalLong heapBytes) {
    long heap = heapBytes.orElse(Runtime.getRuntime().maxMemory());
    return Map.of(ReservedParameters.QUOTA, "" + (heap / HEAP_PER_QUOTA >> 20 << 20));
  }

  @Override
  protected String describeQuota(String size) {
    return "The state quota is %s; 'lockstep %s quota DIR SIZE' changes it."
        .formatted(size, application);
  }
}
