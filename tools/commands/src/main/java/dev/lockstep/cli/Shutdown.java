package dev.lockstep.cli;

/** The end of this process, for those who end something with it. */
public final class Shutdown {
  private Shutdown() {}

  /**
   * Whether the process is ending, and the hook runs or has run. If not, the hook is forgotten:
   * what it was to end has ended by itself.
   */
  public static boolean hasBegun(Thread hook) {
    try {
      return !Runtime.getRuntime().removeShutdownHook(hook);
    } catch (IllegalStateException e) {
      return true;
    }
  }
}
