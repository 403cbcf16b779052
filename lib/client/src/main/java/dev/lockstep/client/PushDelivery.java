package dev.lockstep.client;

import dev.lockstep.api.PushListener;
import dev.lockstep.protocol.message.Message;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Hands accepted pushes to the application's listener, if it has one. On the proxy's loop. */
@NullMarked
final class PushDelivery {
  private final Callbacks callbacks;
  private @Nullable PushListener listener;

  PushDelivery(Callbacks callbacks) {
    this.callbacks = callbacks;
  }

  void listen(PushListener next) {
    listener = next;
  }

  boolean hasListener() {
    return listener != null;
  }

  void onPush(Message.Push push) {
    PushListener told = listener;
    if (told != null) {
      callbacks.add(() ->
          told.onPush(push.instance(), push.position(), push.index(), push.payload().array()));
    }
  }

  void onMissed() {
    if (listener != null) {
      callbacks.add(listener::onPushesMissed);
    }
  }
}
