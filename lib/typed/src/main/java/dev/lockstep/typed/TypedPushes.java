package dev.lockstep.typed;

import dev.lockstep.api.PushListener;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/**
 * Passes the pushes of {@link Topic}s to listeners, which must not block. Give it to {@code
 * ServiceProxy.onPush}.
 */
@NullMarked
public final class TypedPushes implements PushListener {
  private final Map<String, Consumer<byte[]>> listeners = new ConcurrentHashMap<>();
  private volatile Runnable missed = () -> {};

  /** Ignores all topics until they get a listener. */
  public TypedPushes() {}

  /** Sets the listener of a topic. */
  public <M> TypedPushes on(String topic, Class<M> type, Consumer<? super M> listener) {
    Codec codec = Codecs.of(type, "the topic '" + topic + "'");
    listeners.put(
        topic,
        message ->
            listener.accept(
                type.cast(
                    CanonicalJson.read(
                        message, TypedCalls.after(topic, message), codec, Codec.CLIENT))));
    return this;
  }

  /** Sets what runs at {@link PushListener#onPushesMissed}. */
  public TypedPushes whenMissed(Runnable action) {
    missed = action;
    return this;
  }

  @Override
  public void onPush(long instance, int position, int index, byte[] message) {
    listeners.getOrDefault(TypedCalls.firstWord(message), ignored -> {}).accept(message);
  }

  @Override
  public void onPushesMissed() {
    missed.run();
  }
}
