package dev.lockstep.benchmarks.compare;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;

/** Runs a {@link Plan}: one side after the other, round by round, nothing else at the same time. */
public final class Comparison {
  /** A side that takes so much longer than it should hangs, and is ended. */
  private static final int SLACK_SECONDS = 180;

  private static final double NOTABLY_STOLEN = 0.03;

  private final Plan plan;
  private final String peersClassPath;
  private final Consumer<String> progress;
  private final Results results;
  private double left;

  /**
   * @param peersClassPath where the classes of the peers are; empty if the plan has none
   * @param progress told a line for each side when it was measured
   */
  public Comparison(Plan plan, String peersClassPath, Consumer<String> progress) {
    this.plan = plan;
    this.peersClassPath = peersClassPath;
    this.progress = progress;
    results = new Results(plan);
    left = plan.estimatedSeconds();
  }

  /**
   * Runs all. A side that cannot be measured is left out, and the results say why.
   *
   * @throws IOException if the machine does not let processes start
   */
  public Results run() throws IOException {
    for (int round = 0; round < plan.rounds(); round++) {
      List<Plan.Stage> stages = new ArrayList<>(plan.stages());
      // So that no side always runs after the same one.
      Collections.rotate(stages, round * stages.size() / plan.rounds());
      HostShare before = HostShare.now();
      for (Plan.Stage stage : stages) {
        run(round, stage);
      }
      results.addMachine(
          MachineSpeed.measure(HostShare.now().since(before)), SignatureSpeed.measure());
    }
    return results;
  }

  private void run(int round, Plan.Stage stage) throws IOException {
    List<Figure> figures = new ArrayList<>();
    AtomicReference<String> reported = new AtomicReference<>();
    String lastWords;
    HostShare before = HostShare.now();
    long most = plan.mostSeconds(stage) + SLACK_SECONDS;
    try (LoadProcess process = new LoadProcess(stage, plan, peersClassPath, most)) {
      lastWords =
          process.follow(report -> {
            if (report.vital() != null) {
              results.add(round, stage.side(), report.vital(), report.value());
              return;
            }
            if (report.figure() == null) {
              reported.set(report.failure());
              return;
            }
            results.add(round, stage.side(), stage.loads().get(figures.size()), report.figure());
            figures.add(report.figure());
          });
    }
    left -= plan.seconds(stage);
    String outcome =
        String.format(
            Locale.ROOT,
            "up to %,.0f operations/s",
            figures.stream().mapToDouble(Figure::throughput).max().orElse(0));
    double stolen = HostShare.now().since(before);
    if (stolen >= NOTABLY_STOLEN) {
      outcome += ", with " + Math.round(100 * stolen) + "% CPU steal";
    }
    if (figures.size() < stage.loads().size() || reported.get() != null) {
      String why = reported.get() == null ? lastWords : reported.get();
      results.fail(stage.side(), "round " + (round + 1) + ": " + why);
      outcome = "failed: " + why;
    }
    progress.accept(
        String.format(
            Locale.ROOT,
            "round %d of %d, %s: %s%s",
            round + 1,
            plan.rounds(),
            stage.side().name(),
            outcome,
            left < 1 ? "" : "; about " + duration(left) + " left"));
  }

  /** For people. */
  public static String duration(double seconds) {
    return seconds < 90 ? Math.round(seconds) + " s" : Math.round(seconds / 60) + " minutes";
  }
}
