package dev.lockstep.cli.etcd;

import dev.lockstep.apps.etcd.gateway.Gateway;
import dev.lockstep.apps.etcd.gateway.TlsFiles;
import dev.lockstep.cli.ClientFolders;
import dev.lockstep.cli.web.LocalSecret;
import dev.lockstep.config.ClientDirectory;
import dev.lockstep.http.ClientLogin;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** How a gateway listens, and whom it serves. */
@NullMarked
final class GatewayOptions {
  private static final Pattern ADDRESS = Pattern.compile("(\\[.*]|[^:/]+):([0-9]{1,5})");
  private static final int MAX_PORT = 65_535;
  private static final String PASSWORD = "etcd.password";

  @Option(
      names = "--listen",
      paramLabel = "HOST:PORT",
      defaultValue = "127.0.0.1:2379",
      description =
          "Where the gateway listens (default: ${DEFAULT-VALUE}). An address other than loopback"
              + " needs --tls-cert and --tls-key.")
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
      description =
          "The PEM certificates of the authorities whose clients may connect. They need no password.")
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
      names = "--password-file",
      paramLabel = "FILE",
      description = "Read the password from this file, and write none into the client's folder.")
  private @Nullable Path givenPassword;

  @Option(
      names = ClientLogin.OPTION,
      paramLabel = "DIR",
      description =
          "The folder client-NAME of a further client. The user NAME with that folder's etcd.password acts as that client. May be repeated.")
  private List<Path> clients = new ArrayList<>();

  /** Made by picocli. */
  GatewayOptions() {}

  /** Checks the options and their files. */
  Gateway.Options resolve() throws IOException {
    InetSocketAddress address =
        address("--listen", listen.matches("[0-9]+") ? "127.0.0.1:" + listen : listen);
    boolean isPlain = certificate == null && key == null && authorities == null;
    if (!isPlain && (certificate == null || key == null)) {
      throw new IOException(
          "--tls-cert and --tls-key must be given together, also for --client-ca");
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
    return options;
  }

  /** The logins of the gateway's own client and of the further ones. */
  List<ClientLogin> logins(ClientDirectory own) throws IOException {
    List<Path> folders = new ArrayList<>(List.of(own.path()));
    for (Path folder : clients) {
      ClientDirectory client = ClientFolders.open(folder);
      if (!client.cluster().clusterDigest().equals(own.cluster().clusterDigest())) {
        throw new IOException(folder + " belongs to another group than " + own.path());
      }
      folders.add(client.path());
    }
    return ClientLogin.named(folders, this::password);
  }

  private String password(Path folder, boolean isFirst) throws IOException {
    Path file = folder.resolve(PASSWORD);
    if (isFirst && givenPassword != null) {
      return LocalSecret.given(givenPassword);
    }
    if (Files.isWritable(folder)) {
      return LocalSecret.in(file);
    }
    // Nobody knows a random one, but certificates and the key's owner still get in.
    return Files.exists(file) ? LocalSecret.given(file) : LocalSecret.random();
  }

  /** Says how a program logs in. */
  String describe(ClientLogin login, boolean isFirst) {
    Path file = isFirst && givenPassword != null ? givenPassword : login.folder().resolve(PASSWORD);
    return Files.exists(file)
        ? "the password of the user '%s' is in %s".formatted(login.name(), file)
        : "the user '%s' has no password, because %s is read-only"
            .formatted(login.name(), login.folder());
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
    if (certificate != null && key != null) {
      arguments.add("--tls-cert=" + certificate.toAbsolutePath());
      arguments.add("--tls-key=" + key.toAbsolutePath());
    }
    if (authorities != null) {
      arguments.add("--client-ca=" + authorities.toAbsolutePath());
    }
    advertised.forEach(url -> arguments.add("--advertise=" + url));
    if (givenPassword != null) {
      arguments.add("--password-file=" + givenPassword.toAbsolutePath());
    }
    clients.forEach(folder -> arguments.add(ClientLogin.OPTION + "=" + folder.toAbsolutePath()));
    return arguments;
  }
}
