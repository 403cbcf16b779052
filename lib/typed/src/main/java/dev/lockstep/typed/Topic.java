package dev.lockstep.typed;

import dev.lockstep.api.ClientIdentity;
import org.jspecify.annotations.NullMarked;

/**
 * Messages that a service sends to clients unasked. They receive them with {@link TypedPushes}.
 *
 * @param <M> usually a record
 */
@NullMarked
public final class Topic<M> {
  private final Scope scope;
  private final String name;
  private final Codec messages;

  Topic(Scope scope, String name, Codec messages) {
    this.scope = scope;
    this.name = name;
    this.messages = messages;
    scope.declare(name, (version, lines) -> messages.describe(name, version, lines));
  }

  /**
   * Sends it once the call has succeeded. A client that is not connected misses it, and must read
   * the state instead.
   */
  public void push(ClientIdentity client, M message) {
    scope.writing(name);
    scope.push(client.uuid(), CanonicalJson.write(name + " ", messages, message, scope.version()));
  }
}
