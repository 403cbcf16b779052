package com.example.outbox;

import dev.lockstep.typed.Read;
import java.util.Optional;
import java.util.UUID;

/** Orders, each of which must be sent to a warehouse. */
public interface Orders {
  /** How far an order has come. */
  enum Status {
    PLACED,
    SENT
  }

  /** An order for one item. */
  record Order(UUID id, String item, Status status) {}

  /** What a sender delivers. The key is the same in each attempt. */
  record Message(UUID key, String body) {}

  /** Stores the order and its message, both or neither. */
  Order place(String item);

  @Read
  Order order(UUID id);

  /** The number of messages that are not acknowledged, with those that are leased. */
  @Read
  long pending();

  /** For senders: the message that is due longest, which no other sender gets for 30 seconds. */
  Optional<Message> lease();

  /** For senders: the receiver has this message. A repetition changes nothing. */
  void acknowledge(UUID key);
}
