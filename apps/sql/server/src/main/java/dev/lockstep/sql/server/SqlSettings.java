package dev.lockstep.sql.server;

/**
 * What must be the same on all replicas.
 *
 * @param transactionsMax how many may be open at a time, of all clients together
 * @param transactionsPerClientMax the same of one client
 * @param baseBytesMax bytes of commands after which checkpoints hold rows in place of them
 */
public record SqlSettings(int transactionsMax, int transactionsPerClientMax, long baseBytesMax) {
  public SqlSettings {
    requirePositive("transactionsMax", transactionsMax);
    requirePositive("transactionsPerClientMax", transactionsPerClientMax);
    requirePositive("baseBytesMax", baseBytesMax);
  }

  private static void requirePositive(String name, long value) {
    if (value < 1) {
      throw new IllegalArgumentException(name + " is " + value + " but must be at least 1");
    }
  }

  /** 500 transactions at a time, 4 MiB of commands. */
  public static SqlSettings defaults() {
    return new SqlSettings(500, 300, 4L << 20);
  }
}
