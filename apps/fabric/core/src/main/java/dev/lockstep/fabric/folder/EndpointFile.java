package dev.lockstep.fabric.folder;

import com.fasterxml.jackson.annotation.JsonAutoDetect;
import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The settings of an HTTP endpoint in {@code node.yaml} or {@code frontend.yaml}. Not a record,
 * because its keys are optional.
 */
@NullMarked
@JsonInclude(JsonInclude.Include.NON_EMPTY)
@JsonAutoDetect(fieldVisibility = JsonAutoDetect.Visibility.ANY)
final class EndpointFile {
  /** An address of this machine with a port; null if the endpoint is off. */
  @Nullable String listen;

  /** PEM; null, with the key, for plain HTTP. */
  @Nullable String tlsCertificate;

  @Nullable String tlsKey;

  /** PEM files of the authorities whose clients are let in; none if clients need no certificate. */
  @Nullable List<String> tlsClientRoots;

  static EndpointFile plain(String listen) {
    EndpointFile endpoint = new EndpointFile();
    endpoint.listen = listen;
    return endpoint;
  }

  static EndpointFile of(
      @Nullable String listen,
      @Nullable String certificate,
      @Nullable String key,
      @Nullable List<String> clientRoots) {
    EndpointFile endpoint = new EndpointFile();
    endpoint.listen = listen;
    endpoint.tlsCertificate = certificate;
    endpoint.tlsKey = key;
    endpoint.tlsClientRoots = clientRoots;
    return endpoint;
  }

  List<String> clientRoots() {
    return tlsClientRoots == null ? List.of() : tlsClientRoots;
  }
}
