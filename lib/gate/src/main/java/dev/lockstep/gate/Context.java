package dev.lockstep.gate;

import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.objectweb.asm.tree.AbstractInsnNode;

/**
 * The circumstances that keep two calls of one method apart.
 *
 * @param isJudged whether the author has judged a method on the way here
 * @param site the line of the anchor
 * @param anchor the latest call in the author's own code
 * @param call the call before that one, or else the latest call within a library
 */
@NullMarked
record Context(
    Phase phase,
    boolean isJudged,
    Site site,
    @Nullable AbstractInsnNode anchor,
    @Nullable AbstractInsnNode call) {
  /** When Lockstep runs the code. */
  enum Phase {
    /** Constructors of the service, and static initializers. */
    SETUP,
    CALL,
    /** Writing or restoring a snapshot. */
    CHECKPOINT,
    /** A task that the service runs beside the calls. */
    BACKGROUND
  }

  /** Of a method that Lockstep or the JVM calls, on behalf of that site. */
  static Context root(Phase phase, Site site) {
    return new Context(phase, false, site, null, null);
  }

  Context in(Phase other) {
    return new Context(other, isJudged, site, anchor, call);
  }

  Context judgedIf(boolean judged) {
    return judged ? new Context(phase, true, site, anchor, call) : this;
  }
}
