package dev.lockstep.protocol.port;

import dev.lockstep.protocol.message.ClientId;
import dev.lockstep.protocol.message.Message;
import org.jspecify.annotations.NullMarked;

/** A push that the service made while it executed a batch, and the client that is to get it. */
@NullMarked
public record ClientPush(ClientId client, Message.Push message) {}
