package dev.lockstep.typed;

import dev.lockstep.api.Invoker;
import dev.lockstep.api.PushListener;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Passes the pushes of {@link Topic}s to listeners, which must not block. Give it to {@code
 * ServiceProxy.onPush}.
 */
@NullMarked
public final class TypedPushes implements PushListener {
  private final Map<String, Consumer<byte[]>> listeners = new ConcurrentHashMap<>();
  private final @Nullable Invoker client;
  private volatile Runnable missed = () -> {};

  /** Ignores all topics until they get a listener. */
  public TypedPushes() {
    client = null;
  }

  /** The same for a client that opens the {@link Sealed} values in its pushes. */
  public TypedPushes(Invoker client) {
    this.client = client;
  }

  /** Sets the listener of a topic. */
  public <M> TypedPushes on(String topic, Class<M> type, Consumer<? super M> listener) {
    Codec codec = Codecs.of(type, "the topic '" + topic + "'");
    SealedCalls sealing = SealedCalls.of(codec);
    listeners.put(
        topic,
        message -> {
          byte[] json =
              Arrays.copyOfRange(message, TypedCalls.after(topic, message), message.length);
          byte[] opened = client == null ? json : sealing.open(json, client);
          listener.accept(type.cast(CanonicalJson.read(opened, 0, codec, Codec.CLIENT)));
        });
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
