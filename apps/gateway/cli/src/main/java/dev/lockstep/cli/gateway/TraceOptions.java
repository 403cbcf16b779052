package dev.lockstep.cli.gateway;

import io.opentelemetry.sdk.OpenTelemetrySdk;
import io.opentelemetry.sdk.autoconfigure.AutoConfiguredOpenTelemetrySdk;
import io.opentelemetry.sdk.autoconfigure.spi.ConfigurationException;
import java.io.IOException;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Where a gateway sends its spans. */
@NullMarked
final class TraceOptions {
  @Option(
      names = "--otlp-endpoint",
      paramLabel = "URL",
      defaultValue = "${env:OTEL_EXPORTER_OTLP_ENDPOINT}",
      description =
          "Send traces to this OpenTelemetry collector, such as http://127.0.0.1:4318 (default: OTEL_EXPORTER_OTLP_ENDPOINT, or none).")
  private @Nullable String endpoint;

  /**
   * Returns the SDK, or null without a collector. The other variables of OpenTelemetry apply too.
   */
  @Nullable OpenTelemetrySdk open() throws IOException {
    String url = endpoint;
    if (url == null || url.isBlank()) {
      return null;
    }
    try {
      return AutoConfiguredOpenTelemetrySdk.builder()
          .addPropertiesSupplier(() ->
              Map.of(
                  "otel.service.name", "lockstep-gateway",
                  "otel.exporter.otlp.protocol", "http/protobuf",
                  "otel.metrics.exporter", "none",
                  "otel.logs.exporter", "none"))
          .addPropertiesCustomizer(given -> Map.of("otel.exporter.otlp.endpoint", url))
          .disableShutdownHook()
          .build()
          .getOpenTelemetrySdk();
    } catch (ConfigurationException e) {
      throw new IOException("--otlp-endpoint: " + e.getMessage(), e);
    }
  }
}
