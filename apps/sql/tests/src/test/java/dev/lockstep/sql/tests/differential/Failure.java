package dev.lockstep.sql.tests.differential;

/** The database under test did something wrong. */
final class Failure extends RuntimeException {
  private final String kind;

  /**
   * @param kind the same for failures that probably have the same cause
   */
  Failure(String kind, String details) {
    super(kind + "\n" + details);
    this.kind = kind;
  }

  String kind() {
    return kind;
  }
}
