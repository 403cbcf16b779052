package dev.lockstep.simulator.adversary.catalogue;

import dev.lockstep.simulator.adversary.Adversary;
import dev.lockstep.simulator.adversary.obstruct.NoFillers;
import dev.lockstep.simulator.adversary.obstruct.OpenInstances;
import dev.lockstep.simulator.adversary.obstruct.PausingLeader;
import dev.lockstep.simulator.adversary.obstruct.StarvingLeader;
import dev.lockstep.simulator.adversary.obstruct.TricklingLeader;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** The adversaries that obstruct without breaking a rule. Quiet runs are made for them. */
@NullMarked
public final class Obstructers {
  public static final String PAUSING = "pausing-leader";
  public static final String TRICKLE = "trickling-leader";
  public static final String STARVING = "starving-leader";
  public static final String OPEN = "open-instances";
  public static final String NO_FILLERS = "no-fillers";
  public static final String JUNK = "client-junk-changes";
  public static final String REVERSED = "client-reversed";

  /** Those that are replicas. */
  public static final List<String> LEADERS = List.of(PAUSING, TRICKLE, STARVING, OPEN, NO_FILLERS);

  private Obstructers() {}

  /** The leaders and the clients. */
  public static List<String> all() {
    return Stream.concat(LEADERS.stream(), Stream.of(JUNK, REVERSED)).toList();
  }

  static void register() {
    add(PAUSING, "leader pauses for just under two timeouts", PausingLeader::new);
    add(TRICKLE, "leader orders about one request per timeout", TricklingLeader::new);
    add(STARVING, "leader ignores one session of a busy client", StarvingLeader::new);
    add(OPEN, "leader leaves empty instances open, so that reads wait", OpenInstances::new);
    add(NO_FILLERS, "leader proposes no empty batches", NoFillers::new);
  }

  private static void add(String name, String description, Function<String, Adversary> make) {
    Adversaries.add(name, description, Adversaries.Stage.DELIVERY, () -> make.apply(name));
  }
}
