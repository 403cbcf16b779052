package dev.lockstep.sql.tests.differential;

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

  /** The properties that run one seed of this run again. */
  String toRepeat(long ofSeed) {
    return ("-Ddifferential.seed=%d -Ddifferential.statements=%d"
            + " -Ddifferential.per-seed=%d -Ddifferential.restart-every=%d%s")
        .formatted(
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
