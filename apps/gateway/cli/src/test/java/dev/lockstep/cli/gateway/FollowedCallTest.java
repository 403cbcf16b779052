package dev.lockstep.cli.gateway;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import dev.lockstep.api.ServiceHost;
import dev.lockstep.cli.fixtures.GroupTest;
import dev.lockstep.client.ServiceProxy;
import dev.lockstep.config.ClientDirectory;
import dev.lockstep.testsupport.Await;
import dev.lockstep.typed.TypedClient;
import dev.lockstep.typed.TypedService;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.context.Context;
import io.opentelemetry.sdk.OpenTelemetrySdk;
import io.opentelemetry.sdk.testing.exporter.InMemorySpanExporter;
import io.opentelemetry.sdk.trace.SdkTracerProvider;
import io.opentelemetry.sdk.trace.data.SpanData;
import io.opentelemetry.sdk.trace.export.SimpleSpanProcessor;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.HexFormat;
import java.util.List;
import java.util.function.LongConsumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The metrics and the spans of typed calls. */
@Tag("integration")
class FollowedCallTest extends GroupTest {
  private static final String TRACE = "0af7651916cd43dd8448eb211c80319c";

  /** A service with meters of its own. */
  public interface Till {
    void sell(long cents);
  }

  /** It passes the gate. */
  public static final class TillService extends TypedService implements Till {
    private final LongConsumer sold;
    private final LongConsumer last;

    public TillService(ServiceHost host) {
      super(host, Till.class);
      sold = host.meters().counter("sold_cents", "Cents taken");
      last = host.meters().gauge("last_sale", "The last sale");
    }

    @Override
    public void sell(long cents) {
      require(cents > 0, "free", "nothing is free");
      sold.accept(cents);
      last.accept(cents);
    }
  }

  private void start(int replicas) {
    group.init("--replicas " + replicas);
    group.ok("up @g --service " + TillService.class.getName());
  }

  @Test
  void aGatewayContinuesTheTraceAndBothCountByMethod() throws Exception {
    start(1);
    StringBuffer exported = new StringBuffer();
    HttpServer collector =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    collector.createContext(
        "/v1/traces",
        exchange -> {
          exported.append(new String(exchange.getRequestBody().readAllBytes(), ISO_8859_1));
          exchange.sendResponseHeaders(200, -1);
          exchange.close();
        });
    collector.start();
    String option = " --otlp-endpoint http://127.0.0.1:" + collector.getAddress().getPort();
    try {
      try (RunningGateway gateway = RunningGateway.of(group, "@g" + option)) {
        String parent = "00-" + TRACE + "-b7ad6b7169203331-01";
        gateway.ask("POST", "/v1/service/sell", "123", "traceparent", parent);
        gateway.ask("POST", "/v1/service/sell", "7");
        gateway.ask("POST", "/v1/service/sell", "0");

        assertThat(gateway.ask("GET", "/metrics", null))
            .contains("requests_seconds_count{route=\"service_sell\",status=\"204\"} 2");
        Await.until("the spans", () -> exported.indexOf("replies") >= 0);
      }
    } finally {
      collector.stop(0);
    }

    String id = new String(HexFormat.of().parseHex(TRACE), ISO_8859_1);
    assertThat(exported.toString().split(id, -1)).as("four spans of that trace").hasSize(5);
    assertThat(exported).contains("service_sell", "lockstep command", "ordering");
    URI admin = URI.create("http://127.0.0.1:" + (group.basePort() + 2) + "/metrics");
    try (InputStream in = admin.toURL().openStream()) {
      assertThat(new String(in.readAllBytes(), UTF_8))
          .contains(
              "lockstep_service_calls_seconds_count{method=\"sell\",outcome=\"ok\"} 2",
              "lockstep_service_calls_seconds_count{method=\"sell\",outcome=\"refused\"} 1",
              "lockstep_app_sold_cents_total 130",
              "lockstep_app_last_sale 7");
    }
    assertThat(group.refused("gateway @g --listen 0 --otlp-endpoint collector:4318"))
        .contains("--otlp-endpoint");
  }

  @Test
  void aClientAddsSpansOnlyToATrace() throws Exception {
    start(4);
    InMemorySpanExporter spans = InMemorySpanExporter.create();
    SdkTracerProvider provider =
        SdkTracerProvider.builder().addSpanProcessor(SimpleSpanProcessor.create(spans)).build();
    try (OpenTelemetrySdk sdk = OpenTelemetrySdk.builder().setTracerProvider(provider).build();
        ServiceProxy proxy =
            ServiceProxy.builder(ClientDirectory.open(group.path("g/client")))
                .openTelemetry(sdk)
                .build()) {
      Till till = TypedClient.of(Till.class, proxy).service();
      Span checkout = sdk.getTracer("shop").spanBuilder("checkout").startSpan();

      till.sell(1);
      Context.root().with(checkout).wrap(() -> till.sell(2)).run();
      Await.until("the spans", () -> spans.getFinishedSpanItems().size() >= 3);

      List<SpanData> ended = spans.getFinishedSpanItems();
      assertThat(ended)
          .extracting(SpanData::getName)
          .containsExactly("ordering", "replies", "lockstep command");
      assertThat(ended.get(2).getParentSpanId()).isEqualTo(checkout.getSpanContext().getSpanId());
      assertThat(ended.get(1).getParentSpanId()).isEqualTo(ended.get(2).getSpanId());
      assertThat(ended.get(1).getEvents()).hasSizeBetween(3, 4);
    }
  }
}
