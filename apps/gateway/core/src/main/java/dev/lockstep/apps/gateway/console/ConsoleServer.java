package dev.lockstep.apps.gateway.console;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.lockstep.http.Access;
import dev.lockstep.http.Bounds;
import dev.lockstep.http.Response;
import dev.lockstep.http.Route;
import dev.lockstep.http.WebServer;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;

/** Serves the console's page and its data. The page's files are open; its data needs the token. */
@NullMarked
public final class ConsoleServer implements AutoCloseable {
  /** The read-only routes of applications for which the page has a panel. */
  private static final Set<String> PANELS = Set.of("listEntries", "getReceipt", "verifyReceipt");

  private static final String UPLOT = "/META-INF/resources/webjars/uplot/1.6.30/dist/";
  private static final List<String> FILES =
      List.of(
          "console.css", "console.js", "dom.js", "group.js", "ledger.js", "plots.js", "icon.svg");
  private static final Map<String, String> TYPES =
      Map.of(
          "html", "text/html", "css", "text/css", "js", "text/javascript", "svg", "image/svg+xml");
  private static final int BODY_BYTES = 128 << 10;

  record Panels(boolean ledger) {}

  private final CountDownLatch viewed = new CountDownLatch(1);
  private final WebServer server;
  private final String token;

  /** Starts to listen. Of the applications' routes it serves only those that the page uses. */
  public ConsoleServer(Access access, Monitor monitor, List<Route> ofApplications)
      throws IOException {
    List<Route> routes =
        new ArrayList<>(
            ofApplications.stream().filter(route -> PANELS.contains(route.name())).toList());
    Panels panels = new Panels(!routes.isEmpty());
    routes.add(
        Route.get("/api/panels", "getPanels", "The optional panels.")
            .async(request -> completedFuture(Response.json(panels))));
    routes.add(
        Route.get("/api/state", "getState", "All that the page shows.")
            .query("after", long.class, "The time of the last sample that the page has.")
            .async(request -> {
              viewed.countDown();
              return completedFuture(
                  Response.json(
                      monitor.snapshot(
                          request.queryNumber("after", 0, Long.MAX_VALUE).orElse(0L))));
            }));
    routes.add(file("/", "index.html"));
    routes.add(file("/uplot.js", UPLOT + "uPlot.iife.min.js"));
    routes.add(file("/uplot.css", UPLOT + "uPlot.min.css"));
    for (String name : FILES) {
      routes.add(file("/" + name, name));
    }
    token = access.token();
    server =
        WebServer.start(
            access, Bounds.forBodiesOf(BODY_BYTES), routes, (route, status, nanos) -> {});
  }

  private static Route file(String path, String resource) throws IOException {
    try (InputStream in =
        Objects.requireNonNull(ConsoleServer.class.getResourceAsStream(resource), resource)) {
      Response content =
          Response.of(
              TYPES.get(resource.substring(resource.lastIndexOf('.') + 1)) + "; charset=utf-8",
              in.readAllBytes());
      return Route.get(path, "getFile", "A file of the page.")
          .open()
          .async(request -> completedFuture(content));
    }
  }

  /** The page's address. The token is its fragment, which browsers do not send or log. */
  public URI address() {
    return URI.create(server.address() + "/#" + token);
  }

  /** Waits until a browser shows the page, or the time is over. */
  public void awaitViewer(Duration patience) throws InterruptedException {
    viewed.await(patience.toMillis(), TimeUnit.MILLISECONDS);
  }

  @Override
  public void close() {
    server.close();
  }
}
