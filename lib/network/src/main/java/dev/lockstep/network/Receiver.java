package dev.lockstep.network;

import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Gets what arrives on a {@link Connection}. Called on the event loop. */
@NullMarked
interface Receiver {
  void onFrame(byte[] payload);

  /**
   * A frame of more than {@link FrameReader#SHORT_BYTES} begins. Nothing is allocated for it yet.
   */
  default void onLongFrame(int bytes) {}

  /** The other end has been silent for too long, so the connection is about to be closed. */
  default void onSilent() {}

  /** The memory of the frame that is arriving; 0 once it is complete. */
  default void onPartial(int bytes) {}

  /** TCP is connected. */
  default void onConnected() {}

  /** After the frames of one turn, if there were any. */
  default void onTurnEnd() {}

  /** TLS is established, or failed with the given cause. */
  default void onTls(@Nullable Throwable failure) {}

  /** {@link Connection#isWritable} was seen false and is true again. */
  default void onWritable() {}

  /** Once, after everything else. */
  void onClosed();
}
