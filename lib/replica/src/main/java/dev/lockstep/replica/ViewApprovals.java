package dev.lockstep.replica;

import dev.lockstep.api.Executable;
import dev.lockstep.api.ExecutionRule;
import dev.lockstep.api.ManagedService;
import dev.lockstep.api.StateSize;
import dev.lockstep.api.StoredValues;
import dev.lockstep.config.ClusterConfig;
import dev.lockstep.config.ManagerApprovals;
import dev.lockstep.config.ReservedParameters;
import dev.lockstep.protocol.view.View;
import org.jspecify.annotations.NullMarked;

/**
 * The guard of all managers' commands: it checks them against the view that orders the batch being
 * executed. A replica has one, and so has a program that executes a group's history again.
 */
@NullMarked
public final class ViewApprovals implements ManagedService.Approvals {
  private final ClusterConfig cluster;
  private volatile View view;
  private long instance;

  /** Starts in the first view. */
  public ViewApprovals(ClusterConfig cluster) {
    this.cluster = cluster;
    view = cluster.view();
  }

  /** Gives a new service this guard and the group's first quota, before it has any state. */
  public void prepare(Executable service) {
    if (service instanceof ManagedService managed) {
      managed.setApprovals(this);
    }
    if (ServiceReplica.innermost(service) instanceof StateSize sized) {
      sized.setQuotaApprovals(this);
      long quota = ReservedParameters.quota(cluster.parameters()).orElse(0);
      boolean isIgnored =
          sized instanceof StoredValues
              && quota == ReservedParameters.QUOTA_FOR_ANY_HEAP
              && !ExecutionRule.STORE_QUOTA.holdsUnder(cluster.view().rulesVersion());
      if (quota > 0 && !isIgnored) {
        sized.setFirstQuota(quota);
      }
    }
  }

  /** The commands of this instance come next. On the executing thread. */
  public void enter(long nextInstance, View ordering) {
    instance = nextInstance;
    view = ordering;
  }

  @Override
  public boolean isApproved(byte[] statement, byte[] approval) {
    return new ManagerApprovals(cluster, view, instance).isApproved(statement, approval);
  }

  @Override
  public int rulesVersion() {
    return view.rulesVersion();
  }
}
