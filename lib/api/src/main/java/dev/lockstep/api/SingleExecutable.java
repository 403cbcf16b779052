package dev.lockstep.api;

/** Executes commands one by one (thesis section 5.2, the single executor). */
public non-sealed interface SingleExecutable extends Executable {
  /**
   * Executes one command of the total order.
   *
   * @param command the client's bytes; anybody who may connect can have chosen them
   * @return the reply, which must be the same on all replicas; null means empty
   */
  byte[] executeOrdered(byte[] command, MessageContext context);

  /**
   * Answers a query without order, on the state as it is. Must not change anything.
   *
   * <p>When the replicas' answers differ because commands are under way, the query is ordered
   * instead: then {@link #executeOrdered} gets the same bytes and must give the answer too.
   *
   * @return the reply; null means empty
   */
  byte[] executeUnordered(byte[] command, MessageContext context);

  /**
   * Whether this service never waits, for a file, a socket or a lock, and no command, whoever chose
   * it, takes longer than some microseconds and the time to read it and to write its reply. Asked
   * once, at the start; replicas need not agree on it.
   *
   * <p>Then few short ordered commands are executed by the thread that orders them, which takes
   * less than to wake another one. Calls still come one at a time, and each sees what those before
   * it did, but they are not all of the same thread. While a command runs there the replica answers
   * nobody: a service that says yes and takes long makes its group change leaders. Not used with a
   * {@link Replier}.
   */
  default boolean isQuick() {
    return false;
  }
}
