package dev.lockstep.cli.lab;

import dev.lockstep.cli.Application;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Adds the commands that demonstrate, simulate and measure groups. */
@NullMarked
public final class LabApplication implements Application {
  @Override
  public String name() {
    return "lab";
  }

  @Override
  public Class<?> command() {
    return LabCommand.class;
  }

  @Override
  public List<String> names() {
    return List.of("demo", "bench", "compare", "timeline", "torture", "soak", "sim", "plan", "lab");
  }

  @Override
  public Class<?> command(String name) {
    return switch (name) {
      case "demo" -> DemoCommand.class;
      case "bench" -> BenchCommand.class;
      case "compare" -> CompareCommand.class;
      case "timeline" -> TimelineCommand.class;
      case "torture" -> TortureCommand.class;
      case "soak" -> SoakCommand.class;
      case "sim" -> SimCommand.class;
      case "plan" -> PlanCommand.class;
      default -> command();
    };
  }
}
