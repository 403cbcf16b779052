package com.example.outbox;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.example.outbox.Orders.Status;
import dev.lockstep.api.ClientIdentity;
import dev.lockstep.testkit.TestClock;
import dev.lockstep.testkit.TestContexts;
import dev.lockstep.testkit.TestHost;
import dev.lockstep.typed.RefusedException;
import dev.lockstep.typed.TypedClient;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class OutboxTest {
  private static final ClientIdentity SENDER = ClientIdentity.parse("c0-1");

  private final TestHost host = new TestHost(Map.of("sender", SENDER.toString()));
  private final OrderService service = new OrderService(host);
  private final TestClock clock = new TestClock();
  private final TestContexts contexts = new TestContexts(clock);
  private final Orders customer = client(ClientIdentity.parse("c0-2"));
  private final Orders asSender = client(SENDER);
  private final List<String> shipped = new CopyOnWriteArrayList<>();

  @AfterEach
  void closeHost() {
    host.close();
  }

  @Test
  void aSenderIsKilledBetweenSendingAndAcknowledging() throws Exception {
    AtomicInteger requests = new AtomicInteger();
    CountDownLatch arrived = new CountDownLatch(1);
    CompletableFuture<Integer> response = new CompletableFuture<>();
    IntSupplier heldBack =
        () -> {
          requests.incrementAndGet();
          arrived.countDown();
          return response.join();
        };
    UUID id = customer.place("vase").id();
    try (Warehouse warehouse = new Warehouse(0, shipped::add, heldBack)) {
      Thread first = new Thread(new FutureTask<>(sender(warehouse)::sendNext));
      first.start();
      arrived.await();
      first.interrupt();
      first.join();
      response.complete(204);
      assertEquals(List.of("vase"), shipped);
      assertEquals(Status.PLACED, customer.order(id).status());

      Sender second = sender(warehouse);
      assertFalse(second.sendNext(), "the dead sender still has the lease");
      letLeasesEnd();
      assertTrue(second.sendNext());
    }
    assertEquals(2, requests.get());
    assertEquals(List.of("vase"), shipped);
    assertEquals(Status.SENT, customer.order(id).status());
    assertEquals(0, customer.pending());
  }

  @Test
  void aMessageThatFailsStaysAndHoldsUpNoOther() throws Exception {
    AtomicInteger status = new AtomicInteger(503);
    UUID vase = customer.place("vase").id();
    UUID lamp = customer.place("lamp").id();
    try (Warehouse warehouse = new Warehouse(0, shipped::add, status::get)) {
      Sender sender = sender(warehouse);
      assertThrows(IOException.class, sender::sendNext);
      status.set(204);
      assertTrue(sender.sendNext());
      assertEquals(Status.PLACED, customer.order(vase).status());
      assertEquals(Status.SENT, customer.order(lamp).status());
      letLeasesEnd();
      assertTrue(sender.sendNext());
    }
    assertEquals(List.of("vase", "lamp"), shipped);
    assertEquals(0, customer.pending());
  }

  @Test
  void lateAndRepeatedAcknowledgementsAreAccepted() {
    customer.place("vase");
    UUID key = asSender.lease().orElseThrow().key();
    letLeasesEnd();
    assertEquals(key, asSender.lease().orElseThrow().key());
    asSender.acknowledge(key);
    asSender.acknowledge(key);
    assertEquals(0, customer.pending());
  }

  @Test
  void onlySendersLeaseAndAcknowledge() {
    UUID id = customer.place("vase").id();
    assertEquals("forbidden", assertThrows(RefusedException.class, customer::lease).code());
    assertEquals(
        "forbidden", assertThrows(RefusedException.class, () -> customer.acknowledge(id)).code());
  }

  private void letLeasesEnd() {
    clock.advance(OrderService.LEASE.plusSeconds(1));
  }

  private Sender sender(Warehouse warehouse) {
    return new Sender(asSender, warehouse.address());
  }

  private Orders client(ClientIdentity identity) {
    return TypedClient.of(
            Orders.class, contexts.invoker(service, identity.uuid(), (to, push) -> {}))
        .service();
  }
}
