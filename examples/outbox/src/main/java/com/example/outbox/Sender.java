package com.example.outbox;

import com.example.outbox.Orders.Message;
import dev.lockstep.api.InvocationException;
import dev.lockstep.client.ServiceProxy;
import dev.lockstep.config.ClientDirectory;
import dev.lockstep.typed.RefusedException;
import dev.lockstep.typed.TypedClient;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/** Leases, sends and acknowledges messages. It keeps no state, so it may die at any point. */
public final class Sender {
  /** Shorter than a lease, so that two senders rarely have the same message. */
  private static final Duration TIMEOUT = OrderService.LEASE.dividedBy(3);

  private static final long PAUSE_MILLIS = 500;

  private final HttpClient http = HttpClient.newHttpClient();
  private final Orders orders;
  private final URI receiver;

  public Sender(Orders orders, URI receiver) {
    this.orders = orders;
    this.receiver = receiver;
  }

  public static void main(String[] args) throws InterruptedException {
    if (args.length != 2) {
      System.err.println("usage: CLIENT_FOLDER RECEIVER_URL");
      System.exit(2);
    }
    try (ServiceProxy proxy =
        ServiceProxy.builder(ClientDirectory.open(Path.of(args[0]))).build()) {
      new Sender(TypedClient.of(Orders.class, proxy).service(), URI.create(args[1])).run();
    } catch (IOException | RefusedException e) {
      System.err.println(e.getMessage());
      System.exit(1);
    }
  }

  /** Sends until the thread is interrupted. A message that fails returns when its lease ends. */
  public void run() throws InterruptedException {
    while (true) {
      try {
        if (sendNext()) {
          continue;
        }
      } catch (IOException | InvocationException e) {
        System.err.println("Will try again: " + e);
      }
      Thread.sleep(PAUSE_MILLIS);
    }
  }

  /** Delivers one message, and returns false if none is due. */
  public boolean sendNext() throws IOException, InterruptedException {
    // A lease is written to the replicas' logs. A read is not, so an idle sender only reads.
    Optional<Message> leased = orders.pending() == 0 ? Optional.empty() : orders.lease();
    if (leased.isEmpty()) {
      return false;
    }
    send(leased.get());
    orders.acknowledge(leased.get().key());
    return true;
  }

  private void send(Message message) throws IOException, InterruptedException {
    HttpRequest request =
        HttpRequest.newBuilder(receiver)
            .timeout(TIMEOUT)
            .header("Idempotency-Key", message.key().toString())
            .POST(BodyPublishers.ofString(message.body()))
            .build();
    int status = http.send(request, BodyHandlers.discarding()).statusCode();
    if (status / 100 != 2) {
      throw new IOException("the receiver answered " + status + " for " + message.key());
    }
  }
}
