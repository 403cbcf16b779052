package dev.lockstep.sql.server;

/**
 * What must be the same on all replicas.
 *
 * @param transactionsMax how many may be open at a time, of all clients together
 * @param transactionsPerClientMax the same of one client
 */
public record SqlSettings(int transactionsMax, int transactionsPerClientMax) {
  public SqlSettings {
    requirePositive("transactionsMax", transactionsMax);
    requirePositive("transactionsPerClientMax", transactionsPerClientMax);
  }

  private static void requirePositive(String name, int value) {
    if (value < 1) {
      throw new IllegalArgumentException(name + " is " + value + " but must be at least 1");
    }
  }

  /** 500 transactions at a time. */
  public static SqlSettings defaults() {
    return new SqlSettings(500, 300);
  }
}
