package dev.lockstep.sql.tests.differential;

import dev.lockstep.sql.server.engine.Dialect;
import java.util.List;

/**
 * The parameters of a run. Each is a system property with the prefix {@code differential.}.
 *
 * @param seed {@code seed}: the first seed. Each seed starts from an empty database
 * @param statements {@code statements}: how many to generate in all, not counting the queries that
 *     compare the contents of tables
 * @param statementsPerSeed {@code per-seed}
 * @param restartEvery {@code restart-every}: the mean number of statements between two restarts
 * @param keepGoing {@code keep-going}: continue after a failure, and summarise failures by kind
 */
record Settings(
    long seed, int statements, int statementsPerSeed, int restartEvery, boolean keepGoing) {
  Settings {
    if (statements < 1 || statementsPerSeed < 1 || restartEvery < 1) {
      throw new IllegalArgumentException(
          "statements, per-seed and restart-every must be at least 1");
    }
  }

  /** Reads the system properties; the arguments are defaults. */
  static Settings fromProperties(int statements, int restartEvery) {
    return new Settings(
        Long.parseLong(property("seed", 1)),
        Integer.parseInt(property("statements", statements)),
        Integer.parseInt(property("per-seed", 1_000)),
        Integer.parseInt(property("restart-every", restartEvery)),
        !property("keep-going", false).equals("false"));
  }

  /** The engines that {@code differential.engine} names: h2, postgres or, by default, both. */
  static List<Dialect> dialects() {
    String name = property("engine", "both");
    return switch (name) {
      case "h2" -> List.of(Dialect.H2);
      case "postgres" -> List.of(Dialect.POSTGRESQL);
      case "both" -> List.of(Dialect.H2, Dialect.POSTGRESQL);
      default ->
          throw new IllegalArgumentException(
              "differential.engine is " + name + " but must be h2, postgres or both");
    };
  }

  /** The properties that run one seed of this run again. */
  String toRepeat(Dialect dialect, long ofSeed) {
    return ("-Ddifferential.engine=%s -Ddifferential.seed=%d -Ddifferential.statements=%d"
            + " -Ddifferential.per-seed=%d -Ddifferential.restart-every=%d%s")
        .formatted(
            dialect == Dialect.H2 ? "h2" : "postgres",
            ofSeed,
            statementsPerSeed,
            statementsPerSeed,
            restartEvery,
            keepGoing ? " -Ddifferential.keep-going" : "");
  }

  private static String property(String name, Object fallback) {
    return System.getProperty("differential." + name, fallback.toString());
  }
}
