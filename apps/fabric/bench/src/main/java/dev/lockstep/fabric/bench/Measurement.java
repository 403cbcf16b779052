package dev.lockstep.fabric.bench;

import dev.lockstep.cli.Application;
import dev.lockstep.cli.BackgroundProcesses;
import dev.lockstep.fabric.config.ConsensusKind;
import dev.lockstep.fabric.folder.FabricFolder;
import dev.lockstep.fabric.load.Load;
import dev.lockstep.fabric.msp.SigningIdentity;
import dev.lockstep.launch.ProcessSpec;
import dev.lockstep.report.ProcessUsage;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Puts an ordering service that runs under load, and says what came of it.
 *
 * @param streams on which envelopes are broadcast
 * @param window envelopes of a stream that may be unanswered
 * @param frontends to how many clients connect
 * @param gatewayOrNull the channel's type, to submit as a peer's gateway does; null for long
 *     streams
 */
public record Measurement(
    Application application,
    FabricFolder folder,
    String channel,
    SigningIdentity client,
    int streams,
    int window,
    int frontends,
    int warmUpSeconds,
    int seconds,
    ConsensusKind gatewayOrNull) {
  /** With long streams. */
  public Measurement(
      Application application,
      FabricFolder folder,
      String channel,
      SigningIdentity client,
      int streams,
      int window,
      int frontends,
      int warmUpSeconds,
      int seconds) {
    this(
        application,
        folder,
        channel,
        client,
        streams,
        window,
        frontends,
        warmUpSeconds,
        seconds,
        null);
  }

  /**
   * Measures once.
   *
   * @param dataBytes of an envelope
   * @param receivers who follow the chain
   * @return figures by name
   * @throws IOException with a sentence if there is no frontend, or the service refuses something
   */
  public Map<String, Object> run(int dataBytes, int receivers)
      throws IOException, InterruptedException {
    List<InetSocketAddress> addresses = new ArrayList<>();
    String first = null;
    for (Map.Entry<String, String> listener : folder.listeners().entrySet()) {
      if (addresses.size() < frontends) {
        int colon = listener.getValue().lastIndexOf(':');
        addresses.add(
            new InetSocketAddress(
                listener.getValue().substring(0, colon),
                Integer.parseInt(listener.getValue().substring(colon + 1))));
        first = first == null ? listener.getKey() : first;
      }
    }
    if (first == null) {
      throw new IOException(folder.path() + " holds no frontend");
    }
    List<Duration> cpu = new ArrayList<>();
    Load.Result result =
        new Load(
                new Load.Settings(
                    addresses,
                    folder.authorityOrNull(first),
                    channel,
                    client,
                    dataBytes,
                    streams,
                    window,
                    receivers,
                    warmUpSeconds,
                    seconds,
                    gatewayOrNull))
            .run(() -> cpu.add(cpuTime()));
    double cpuMicros = cpu.get(1).minus(cpu.get(0)).toNanos() / 1e3;
    Map<String, Object> row = new LinkedHashMap<>();
    row.put("channel", channel);
    row.put("nodes", folder.cluster().cluster().members().size());
    row.put("dataBytes", dataBytes);
    row.put("envelopeBytes", result.envelopeBytes());
    row.put("receivers", receivers);
    row.put("envelopesPerSecond", Math.round(result.envelopesPerSecond()));
    row.put("blocksPerSecond", Math.round(result.blocksPerSecond() * 10) / 10.0);
    row.put("p50Millis", roundedOrNull(result.p50Millis()));
    row.put("p95Millis", roundedOrNull(result.p95Millis()));
    row.put(
        "cpuMicrosPerEnvelope", roundedOrNull(cpuMicros / (result.envelopesPerSecond() * seconds)));
    return row;
  }

  /** Null where nothing came that could be measured. */
  private static Long roundedOrNull(double figure) {
    return Double.isFinite(figure) ? Math.round(figure) : null;
  }

  /** Processor time of what of the service runs on this machine. */
  private Duration cpuTime() {
    Duration sum = Duration.ZERO;
    try {
      for (ProcessSpec each : application.processes(folder.path())) {
        sum = sum.plusNanos(BackgroundProcesses.find(each).map(ProcessUsage::cpuNanos).orElse(0L));
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return sum;
  }

  /** One line for people. */
  public static String describe(Map<String, Object> row) {
    return String.format(
        "%s, %s nodes, data %s B (envelope %s B), %s receivers: %s envelopes/s, %s blocks/s, p50"
            + " %s ms, p95 %s ms, %s us of processor time of the service per envelope",
        row.values().stream().map(each -> Objects.toString(each, "-")).toArray());
  }
}
