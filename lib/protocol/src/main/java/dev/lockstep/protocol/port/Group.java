package dev.lockstep.protocol.port;

import dev.lockstep.protocol.view.View;

/** Who takes part, as far as the host must know. */
public interface Group {
  /**
   * This view is decided or certified. From now on its members and learners may be connected to,
   * and connect; their keys, which never change, are to be believed by the verifier. Those of views
   * before stay as they are. Called once for each view after the first, in order.
   */
  void follow(View view);

  /** This replica was removed, and nobody needs it any more: it may end, or go on for a while. */
  void retired();
}
