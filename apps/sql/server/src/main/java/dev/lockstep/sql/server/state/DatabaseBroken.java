package dev.lockstep.sql.server.state;

/** The database under a replica does not work. What the replica says from here on means nothing. */
public final class DatabaseBroken extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public DatabaseBroken(String what, Throwable cause) {
    super(what + ": " + cause.getMessage(), cause);
  }

  /** The same failure, with advice after its message. */
  public DatabaseBroken(DatabaseBroken failure, String advice) {
    super(failure.getMessage() + ". " + advice, failure);
  }
}
