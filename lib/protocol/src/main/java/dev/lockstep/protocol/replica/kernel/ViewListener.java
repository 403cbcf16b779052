package dev.lockstep.protocol.replica.kernel;

import dev.lockstep.protocol.view.View;

/** What happens to the view. Who listens in which order is fixed in one place. */
public interface ViewListener {
  /** The view is known: decided here, or certified by others. It may not be in force. */
  default void onKnown(View view) {}

  /** The view orders the next instance here. */
  default void onEntered(View view) {}

  /** The view before says that this one is in force: others can be shown that it is (RULES 35). */
  default void onCertified(View view) {}
}
