package dev.lockstep.fabric.folder;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The {@code ORDERER_*} environment variables of Fabric's orderer, which override {@code node.yaml}
 * and {@code frontend.yaml}. Relative paths are resolved against {@code FABRIC_CFG_PATH}, as in
 * Fabric, or else the working directory.
 */
@NullMarked
public record OrdererEnvironment(Map<String, String> variables) {
  /** No variables. */
  public static final OrdererEnvironment NONE = new OrdererEnvironment(Map.of());

  private static final String GENERAL = "ORDERER_GENERAL_";
  private static final String ADMIN = "ORDERER_ADMIN_";
  private static final String OPERATIONS = "ORDERER_OPERATIONS_";
  private static final String UNDERSTOOD =
      "ORDERER_(GENERAL_(LISTENPORT|LOCALMSPDIR|LOCALMSPID)|(GENERAL|ADMIN|OPERATIONS)_"
          + "(LISTENADDRESS|TLS_(ENABLED|CERTIFICATE|PRIVATEKEY|CLIENTAUTHREQUIRED|CLIENTROOTCAS)))";

  /** The variables that are set and have an effect. */
  public Set<String> understood() {
    return names(true);
  }

  /** The {@code ORDERER_*} variables that are set and have no effect. */
  public Set<String> ignored() {
    return names(false);
  }

  private Set<String> names(boolean understood) {
    Set<String> names = new TreeSet<>(variables.keySet());
    names.removeIf(name ->
        !name.matches("ORDERER_[A-Z]+_.*")
            || get(name) == null
            || name.matches(UNDERSTOOD) != understood);
    return names;
  }

  NodeFile apply(NodeFile file) throws IOException {
    return new NodeFile(
        file.fabric(),
        file.client(),
        or(path(get(GENERAL + "LOCALMSPDIR")), file.mspFolder()),
        or(get(GENERAL + "LOCALMSPID"), file.mspId()),
        file.listen(),
        file.data(),
        file.frontend(),
        endpoint(ADMIN, file.admin()),
        endpoint(OPERATIONS, file.operations()));
  }

  FrontendFile apply(FrontendFile file) throws IOException {
    InetSocketAddress listen = FabricFile.address(file.listen());
    EndpointFile grpc =
        endpoint(
            GENERAL,
            EndpointFile.of(
                listen.getHostString(),
                file.tlsCertificate(),
                file.tlsKey(),
                file.tlsClientRoots()));
    return new FrontendFile(
        file.fabric(),
        file.client(),
        or(path(get(GENERAL + "LOCALMSPDIR")), file.mspFolder()),
        or(get(GENERAL + "LOCALMSPID"), file.mspId()),
        grpc.listen + ":" + or(get(GENERAL + "LISTENPORT"), String.valueOf(listen.getPort())),
        grpc.tlsCertificate,
        grpc.tlsKey,
        grpc.clientRoots(),
        file.data(),
        endpoint(OPERATIONS, file.operations()));
  }

  private EndpointFile endpoint(String prefix, @Nullable EndpointFile configured)
      throws IOException {
    EndpointFile file = configured == null ? new EndpointFile() : configured;
    String address = get(prefix + "LISTENADDRESS");
    String listen = address == null ? file.listen : address;
    String certificate = path(get(prefix + "TLS_CERTIFICATE"));
    String key = path(get(prefix + "TLS_PRIVATEKEY"));
    // As in Fabric, files that variables name have no effect until their switch is on.
    if (!flag(
        prefix + "TLS_ENABLED", file.tlsCertificate != null || !file.clientRoots().isEmpty())) {
      return EndpointFile.of(listen, null, null, null);
    }
    certificate = certificate == null ? file.tlsCertificate : certificate;
    key = key == null ? file.tlsKey : key;
    if (certificate == null || key == null) {
      throw new IOException(
          "TLS and tls-client-roots need a certificate and a key: set tls-certificate and tls-key, or %sTLS_CERTIFICATE and %sTLS_PRIVATEKEY"
              .formatted(prefix, prefix));
    }
    // Fabric's admin endpoint requires client certificates unless it is told otherwise.
    boolean mutual = prefix.equals(ADMIN) || !file.clientRoots().isEmpty();
    if (!flag(prefix + "TLS_CLIENTAUTHREQUIRED", mutual)) {
      return EndpointFile.of(listen, certificate, key, null);
    }
    List<String> roots = paths(get(prefix + "TLS_CLIENTROOTCAS"), file.clientRoots());
    if (roots.isEmpty()) {
      throw new IOException(
          "client certificates are required, but neither %sTLS_CLIENTROOTCAS nor tls-client-roots names an authority"
              .formatted(prefix));
    }
    return EndpointFile.of(listen, certificate, key, roots);
  }

  private @Nullable String get(String name) {
    String value = variables.get(name);
    return value == null || value.isBlank() ? null : value.strip();
  }

  private boolean flag(String name, boolean otherwise) throws IOException {
    String value = get(name);
    return value == null
        ? otherwise
        : switch (value.toLowerCase(Locale.ROOT)) {
          case "true", "t", "1" -> true;
          case "false", "f", "0" -> false;
          default -> throw new IOException(name + " is '" + value + "' but must be true or false");
        };
  }

  private @Nullable String path(@Nullable String value) {
    return value == null ? null : resolve(value);
  }

  private String resolve(String value) {
    return Path.of(or(get("FABRIC_CFG_PATH"), "")).resolve(value).toAbsolutePath().toString();
  }

  /** A list is written like {@code [a.pem, b.pem]}. */
  private List<String> paths(@Nullable String list, List<String> otherwise) {
    if (list == null) {
      return otherwise;
    }
    List<String> paths = new ArrayList<>();
    for (String each : list.replaceAll("^\\[|]$", "").split(",", -1)) {
      if (!each.isBlank()) {
        paths.add(resolve(each.strip()));
      }
    }
    return paths;
  }

  private static String or(@Nullable String value, String otherwise) {
    return value == null ? otherwise : value;
  }
}
