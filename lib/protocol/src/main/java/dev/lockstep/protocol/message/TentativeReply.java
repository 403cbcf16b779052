package dev.lockstep.protocol.message;

import org.jspecify.annotations.NullMarked;

/**
 * The result of a command that was executed before its instance was decided (RULES 42). The sender
 * holds durable locks of this regency on that instance and on all undelivered ones before it.
 */
@NullMarked
public record TentativeReply(long regency, Message.Reply reply) implements Message.ToClient {}
