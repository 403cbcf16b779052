package dev.lockstep.fabric.folder;

import com.fasterxml.jackson.annotation.JsonAutoDetect;
import com.fasterxml.jackson.annotation.JsonInclude;
import dev.lockstep.config.ConfigException;
import dev.lockstep.config.Section;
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

  /** The endpoint under this key; null if there is none. */
  static @Nullable EndpointFile read(Section file, String key) throws ConfigException {
    if (!file.has(key)) {
      return null;
    }
    Section own = file.section(key);
    EndpointFile endpoint =
        of(
            own.has("listen") ? own.text("listen") : null,
            own.has("tls-certificate") ? own.text("tls-certificate") : null,
            own.has("tls-key") ? own.text("tls-key") : null,
            own.has("tls-client-roots") ? own.texts("tls-client-roots") : null);
    own.end();
    return endpoint;
  }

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
