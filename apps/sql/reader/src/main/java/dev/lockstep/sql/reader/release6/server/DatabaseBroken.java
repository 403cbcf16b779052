package dev.lockstep.sql.reader.release6.server;

/** The database under a replica does not work. What the replica says from here on means nothing. */
public final class DatabaseBroken extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public DatabaseBroken(String what, Throwable cause) {
    super(what + ": " + cause.getMessage(), cause);
  }

  /** The same, with the command at which it happened. */
  DatabaseBroken(DatabaseBroken failure, Outcomes.Name command) {
    super(
        failure.getMessage()
            + ". That was at command "
            + command
            + "; if all replicas keep failing there: "
            + Outcomes.wayOut(command),
        failure);
  }
}
