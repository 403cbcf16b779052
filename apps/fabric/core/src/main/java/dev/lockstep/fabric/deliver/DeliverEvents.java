package dev.lockstep.fabric.deliver;

import org.jspecify.annotations.NullMarked;

/** Hears what Deliver streams do, for metrics. Called on any thread, for existing channels only. */
@NullMarked
public interface DeliverEvents {
  /** Ignores everything. */
  DeliverEvents NONE = new DeliverEvents() {};

  default void onStreamOpened() {}

  default void onStreamClosed() {}

  default void onRequest(String channel) {}

  default void onCompleted(String channel, boolean success) {}

  default void onBlockSent(String channel) {}
}
