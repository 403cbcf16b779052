package com.example.outbox;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.IntSupplier;

/**
 * A mock of the receiver, which ships once for each key. A real one stores the key in the same
 * transaction as its effect.
 */
final class Warehouse implements AutoCloseable {
  private final Set<String> keys = new HashSet<>();
  private final Consumer<String> ship;
  private final IntSupplier status;
  private final HttpServer server;

  /** The status is asked for after the effect, and before the sender gets its response. */
  Warehouse(int port, Consumer<String> ship, IntSupplier status) throws IOException {
    this.ship = ship;
    this.status = status;
    server = HttpServer.create(new InetSocketAddress("127.0.0.1", port), 0);
    server.createContext("/", this::receive);
    server.start();
  }

  public static void main(String[] args) throws IOException {
    new Warehouse(
        Integer.parseInt(args[0]), item -> System.out.println("shipped " + item), () -> 204);
  }

  URI address() {
    return URI.create("http://127.0.0.1:" + server.getAddress().getPort() + "/");
  }

  private void receive(HttpExchange exchange) throws IOException {
    try (exchange) {
      String item = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
      if (keys.add(exchange.getRequestHeaders().getFirst("Idempotency-Key"))) {
        ship.accept(item);
      }
      exchange.sendResponseHeaders(status.getAsInt(), -1);
    }
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
