package dev.lockstep.simulator.adversary.catalogue;

import dev.lockstep.simulator.adversary.transfer.ForgedSegments;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** The behaviours that attack rolling checkpoints. Only runs with a store draw them. */
@NullMarked
public final class StoreAdversaries {
  public static final String FORGED_SEGMENTS = "forged-segments";

  private StoreAdversaries() {}

  /** The names of all other behaviours of replicas. */
  public static List<String> others() {
    return Adversaries.names().stream().filter(name -> !name.equals(FORGED_SEGMENTS)).toList();
  }

  static void register() {
    Adversaries.add(
        FORGED_SEGMENTS,
        "with --store: offers rolling checkpoints with forged segments",
        Adversaries.Stage.CONTENT,
        ForgedSegments::new);
  }
}
