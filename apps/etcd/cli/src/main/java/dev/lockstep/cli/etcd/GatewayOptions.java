package dev.lockstep.cli.etcd;

import dev.lockstep.apps.etcd.gateway.Gateway;
import dev.lockstep.apps.etcd.gateway.TlsFiles;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** How a gateway listens. */
@NullMarked
final class GatewayOptions {
  private static final Pattern ADDRESS = Pattern.compile("(\\[.*]|[^:/]+):([0-9]{1,5})");
  private static final int MAX_PORT = 65_535;

  @Option(
      names = "--listen",
      paramLabel = "HOST:PORT",
      defaultValue = "127.0.0.1:2379",
      description =
          "Where the gateway listens (default: ${DEFAULT-VALUE}). An address other than loopback"
              + " needs --tls-cert, --tls-key and --client-ca.")
  private String listen;

  @Option(names = "--tls-cert", paramLabel = "FILE", description = "The gateway's PEM certificate.")
  private @Nullable Path certificate;

  @Option(
      names = "--tls-key",
      paramLabel = "FILE",
      description = "The PEM key of that certificate.")
  private @Nullable Path key;

  @Option(
      names = "--client-ca",
      paramLabel = "FILE",
      description = "The PEM certificates of the authorities whose clients may connect.")
  private @Nullable Path authorities;

  @Option(
      names = "--advertise",
      paramLabel = "URL",
      split = ",",
      description =
          "The URLs that the member list names (default: that of --listen). Give those of all"
              + " gateways between which clients fail over. Required with a wildcard address.")
  private List<String> advertised = new ArrayList<>();

  @Option(
      names = "--ignore-passwords",
      description = "Log no warning when a client sends a password. None is ever checked.")
  private boolean ignoresPasswords;

  /** Made by picocli. */
  GatewayOptions() {}

  /** Checks the options and their files. */
  Gateway.Options resolve() throws IOException {
    InetSocketAddress address =
        address("--listen", listen.matches("[0-9]+") ? "127.0.0.1:" + listen : listen);
    boolean isPlain = certificate == null && key == null && authorities == null;
    if (!isPlain && (certificate == null || key == null || authorities == null)) {
      throw new IOException("--tls-cert, --tls-key and --client-ca must be given together");
    }
    TlsFiles tls = isPlain ? null : new TlsFiles(certificate, key, authorities);
    Gateway.Options options =
        new Gateway.Options(
            address, tls, advertised.isEmpty() ? null : String.join(",", advertised));
    options.check();
    if (advertised.isEmpty() && address.getAddress().isAnyLocalAddress()) {
      throw new IOException("--listen is a wildcard address; name the gateway with --advertise");
    } else if (!advertised.stream().allMatch(url -> url.matches("https?://[^/\\s]+:[0-9]{1,5}"))) {
      throw new IOException("--advertise must be a URL like https://gateway.example:2379");
    }
    return ignoresPasswords ? options.ignoringPasswords() : options;
  }

  static InetSocketAddress address(String name, String text) throws IOException {
    Matcher parts = ADDRESS.matcher(text.strip());
    if (!parts.matches() || Integer.parseInt(parts.group(2)) > MAX_PORT) {
      throw new IOException(name + " is '" + text + "' but must be like 127.0.0.1:2379");
    }
    InetSocketAddress address =
        new InetSocketAddress(parts.group(1), Integer.parseInt(parts.group(2)));
    if (address.isUnresolved()) {
      throw new IOException(name + " names the unknown host " + parts.group(1));
    }
    return address;
  }

  /** The same options, for another process. */
  List<String> arguments() {
    List<String> arguments = new ArrayList<>(List.of("--listen=" + listen));
    if (certificate != null && key != null && authorities != null) {
      arguments.add("--tls-cert=" + certificate.toAbsolutePath());
      arguments.add("--tls-key=" + key.toAbsolutePath());
      arguments.add("--client-ca=" + authorities.toAbsolutePath());
    }
    advertised.forEach(url -> arguments.add("--advertise=" + url));
    if (ignoresPasswords) {
      arguments.add("--ignore-passwords");
    }
    return arguments;
  }
}
