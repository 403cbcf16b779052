package dev.lockstep.simulator.plan;

import dev.lockstep.protocol.replica.ReplicaConfig;
import dev.lockstep.protocol.view.View;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** Says by name what a run is like; what the fields of {@link RunConfig} mean is said there. */
public final class RunConfigBuilder {
  private long seed;
  private View view;
  private int joiners;
  private boolean durable = true;
  private ReplicaConfig.Timing timing;
  private ReplicaConfig.Budgets budgets = ReplicaConfig.Budgets.defaults();
  private ReplicaConfig.Checkpointing checkpointing = ReplicaConfig.Checkpointing.NONE;
  private RunConfig.Network network;
  private RunConfig.Workload workload;
  private Pace pace = Pace.STEADY;
  private SortedMap<Integer, List<String>> adversaries = new TreeMap<>();
  private List<String> clientAdversaries = List.of();
  private List<FaultEvent> faults = List.of();
  private long healAt;
  private Restrictions origin = Restrictions.free();

  /** Seed, group, timing, network and work have to follow. */
  public RunConfigBuilder() {}

  /** The same as this one, until something is said. */
  RunConfigBuilder(RunConfig same) {
    seed = same.seed();
    view = same.view();
    joiners = same.joiners();
    durable = same.durable();
    timing = same.timing();
    budgets = same.budgets();
    checkpointing = same.checkpointing();
    network = same.network();
    workload = same.workload();
    pace = same.pace();
    adversaries = same.adversaries();
    clientAdversaries = same.clientAdversaries();
    faults = same.faults();
    healAt = same.healAt();
    origin = same.origin();
  }

  public RunConfigBuilder seed(long value) {
    seed = value;
    return this;
  }

  public RunConfigBuilder view(View value) {
    view = value;
    return this;
  }

  public RunConfigBuilder joiners(int value) {
    joiners = value;
    return this;
  }

  public RunConfigBuilder durable(boolean value) {
    durable = value;
    return this;
  }

  public RunConfigBuilder timing(ReplicaConfig.Timing value) {
    timing = value;
    return this;
  }

  public RunConfigBuilder budgets(ReplicaConfig.Budgets value) {
    budgets = value;
    return this;
  }

  public RunConfigBuilder checkpointing(ReplicaConfig.Checkpointing value) {
    checkpointing = value;
    return this;
  }

  public RunConfigBuilder network(RunConfig.Network value) {
    network = value;
    return this;
  }

  public RunConfigBuilder workload(RunConfig.Workload value) {
    workload = value;
    return this;
  }

  public RunConfigBuilder pace(Pace value) {
    pace = value;
    return this;
  }

  public RunConfigBuilder adversaries(SortedMap<Integer, List<String>> value) {
    adversaries = value;
    return this;
  }

  public RunConfigBuilder clientAdversaries(List<String> value) {
    clientAdversaries = value;
    return this;
  }

  public RunConfigBuilder faults(List<FaultEvent> value) {
    faults = value;
    return this;
  }

  public RunConfigBuilder healAt(long value) {
    healAt = value;
    return this;
  }

  public RunConfigBuilder origin(Restrictions value) {
    origin = value;
    return this;
  }

  public RunConfig build() {
    return new RunConfig(
        seed,
        view,
        joiners,
        durable,
        timing,
        budgets,
        checkpointing,
        network,
        workload,
        pace,
        adversaries,
        clientAdversaries,
        faults,
        healAt,
        origin);
  }
}
