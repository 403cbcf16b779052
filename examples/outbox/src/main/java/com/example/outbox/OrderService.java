package com.example.outbox;

import dev.lockstep.api.ClientIdentity;
import dev.lockstep.api.ServiceHost;
import dev.lockstep.typed.RefusedException;
import dev.lockstep.typed.StoredMap;
import dev.lockstep.typed.TypedService;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/**
 * Every replica executes each call, and again when it replays its log. So the service only records
 * what must be sent, and a {@link Sender} sends it. The parameter {@code sender} names the identity
 * of the senders.
 */
public final class OrderService extends TypedService implements Orders {
  static final Duration LEASE = Duration.ofSeconds(30);

  /** A place in the outbox. The time comes first, so the first entry is the next one due. */
  private record Slot(Instant due, UUID key) {}

  private final StoredMap<UUID, Order> orders = map("orders", UUID.class, Order.class);
  private final StoredMap<Slot, Message> outbox = map("outbox", Slot.class, Message.class);
  private final StoredMap<UUID, Slot> slots = map("slots", UUID.class, Slot.class);
  private final ClientIdentity sender;

  public OrderService(ServiceHost host) {
    super(host, Orders.class);
    String identity = host.parameters().get("sender");
    if (identity == null) {
      throw new IllegalArgumentException("the service needs 'init --parameter sender=IDENTITY'");
    }
    sender = ClientIdentity.parse(identity);
  }

  @Override
  public Order place(String item) {
    require(
        !item.isBlank() && item.length() <= 100,
        "invalid-argument",
        "an item has 1 to 100 characters");
    Order order = new Order(randomUuid(), item, Status.PLACED);
    orders.put(order.id(), order);
    enqueue(new Message(order.id(), item), now());
    return order;
  }

  @Override
  public Order order(UUID id) {
    return orders.get(id).orElseThrow(() -> new RefusedException("not-found", "no such order"));
  }

  @Override
  public long pending() {
    return outbox.size();
  }

  /** A lease only makes the message due later, so it ends without a timer. */
  @Override
  public Optional<Message> lease() {
    requireSender();
    Optional<Message> next =
        outbox.first(1).entrySet().stream()
            .filter(entry -> !entry.getKey().due().isAfter(now()))
            .map(Map.Entry::getValue)
            .findFirst();
    next.ifPresent(message -> enqueue(message, now().plus(LEASE)));
    return next;
  }

  /** Also counts after the lease has ended, because the receiver has the message all the same. */
  @Override
  public void acknowledge(UUID key) {
    requireSender();
    dequeue(key);
    orders.put(key, new Order(key, order(key).item(), Status.SENT));
  }

  private void enqueue(Message message, Instant due) {
    dequeue(message.key());
    Slot slot = new Slot(due, message.key());
    outbox.put(slot, message);
    slots.put(message.key(), slot);
  }

  private void dequeue(UUID key) {
    slots.get(key).ifPresent(outbox::remove);
    slots.remove(key);
  }

  private void requireSender() {
    require(caller().equals(sender), "forbidden", "only a sender may do that");
  }
}
