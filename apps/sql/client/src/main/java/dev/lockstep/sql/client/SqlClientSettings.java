package dev.lockstep.sql.client;

/**
 * How a client goes about it. All of this is its own business; the group checks everything.
 *
 * @param operationPatienceMillis how long the master may take over one step before the client asks
 *     for another master, which is given twice as long.
 * @param timeoutMillis how long a call waits altogether, unless its session says otherwise
 * @param idBlock up to how many values of a sequence are reserved at a time. More than 1 saves
 *     round trips while this client alone draws from it
 */
public record SqlClientSettings(int operationPatienceMillis, int timeoutMillis, int idBlock) {
  public SqlClientSettings {
    atLeast("operationPatienceMillis", operationPatienceMillis);
    atLeast("timeoutMillis", timeoutMillis);
    atLeast("idBlock", idBlock);
  }

  private static void atLeast(String name, int value) {
    if (value < 1) {
      throw new IllegalArgumentException(name + " is " + value + " but must be at least 1");
    }
  }

  /** Five seconds for a step, thirty for a call, up to 32 values at a time. */
  public static SqlClientSettings defaults() {
    return new SqlClientSettings(5_000, 30_000, 32);
  }
}
