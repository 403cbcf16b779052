package dev.lockstep.fabric.folder;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class OrdererEnvironmentTest {
  private static final FrontendFile FRONTEND =
      new FrontendFile(
          "f", "c", "msp", "Old", "127.0.0.1:7054", "crt", "key", List.of(), "b", null);
  private static final NodeFile NODE =
      new NodeFile("f", "c", "msp", "Old", "h:1", "b", null, null, null);

  private static OrdererEnvironment of(String... settings) {
    Map<String, String> variables = new HashMap<>(Map.of("FABRIC_CFG_PATH", "/cfg"));
    for (String each : settings) {
      variables.put("ORDERER_" + each.split("=", 2)[0], each.split("=", 2)[1]);
    }
    return new OrdererEnvironment(variables);
  }

  @Test
  void variablesOverrideTheFiles() throws Exception {
    OrdererEnvironment environment =
        of(
            "GENERAL_LISTENADDRESS=0.0.0.0",
            "GENERAL_LISTENPORT=7050",
            "GENERAL_LOCALMSPID=New",
            "GENERAL_LOCALMSPDIR=msp",
            "GENERAL_TLS_CERTIFICATE=/tls/server.crt",
            "GENERAL_TLS_CLIENTAUTHREQUIRED=True",
            "GENERAL_TLS_CLIENTROOTCAS=[/a.crt, b.crt]",
            "OPERATIONS_LISTENADDRESS=127.0.0.1:9443",
            "GENERAL_BOOTSTRAPMETHOD=none",
            "CA=a variable of the peer command");
    FrontendFile frontend = environment.apply(FRONTEND);
    assertThat(frontend.listen()).isEqualTo("0.0.0.0:7050");
    assertThat(frontend.tlsCertificate()).isEqualTo("/tls/server.crt");
    assertThat(frontend.tlsKey()).isEqualTo("key");
    assertThat(frontend.tlsClientRoots()).containsExactly("/a.crt", "/cfg/b.crt");
    NodeFile node = environment.apply(NODE);
    assertThat(node.mspId()).isEqualTo("New").isEqualTo(frontend.mspId());
    assertThat(node.mspFolder()).isEqualTo("/cfg/msp").isEqualTo(frontend.mspFolder());
    assertThat(node.operations().listen).isEqualTo("127.0.0.1:9443");
    assertThat(node.admin().listen).isNull();
    assertThat(environment.ignored()).containsExactly("ORDERER_GENERAL_BOOTSTRAPMETHOD");
  }

  @Test
  void switchesDecideWhetherFilesAreUsed() throws Exception {
    assertThat(of("GENERAL_TLS_ENABLED=false").apply(FRONTEND).tlsCertificate()).isNull();
    assertThat(of("GENERAL_TLS_CLIENTROOTCAS=[a]").apply(FRONTEND).tlsClientRoots()).isEmpty();
    assertThat(of().apply(FRONTEND))
        .usingRecursiveComparison()
        .ignoringFields("operations")
        .isEqualTo(FRONTEND);
  }

  @Test
  void incompleteSettingsAreRefused() {
    assertThatThrownBy(() -> of("GENERAL_TLS_ENABLED=yes").apply(FRONTEND))
        .hasMessageContaining("true or false");
    assertThatThrownBy(() -> of("ADMIN_TLS_ENABLED=true").apply(NODE))
        .hasMessageContaining("ORDERER_ADMIN_TLS_CERTIFICATE");
    assertThatThrownBy(() ->
            of("ADMIN_TLS_ENABLED=true", "ADMIN_TLS_CERTIFICATE=a", "ADMIN_TLS_PRIVATEKEY=b")
                .apply(NODE))
        .hasMessageContaining("ORDERER_ADMIN_TLS_CLIENTROOTCAS");
    try (Endpoints endpoints = new Endpoints(Path.of("."))) {
      assertThatThrownBy(() -> endpoints.startAdmin(EndpointFile.plain("0.0.0.0:0"), null))
          .hasMessageContaining("needs TLS with client certificates");
    }
  }

  @Test
  void clientRootsWithoutACertificateAreRefused() throws Exception {
    EndpointFile open = EndpointFile.of("127.0.0.1:1", null, null, List.of("ca.crt"));
    FrontendFile frontend =
        new FrontendFile("f", "c", "msp", "Old", "h:1", null, null, List.of("ca.crt"), "b", null);

    assertThatThrownBy(
            () -> of().apply(new NodeFile("f", "c", "m", "O", "h:1", "b", null, open, null)))
        .hasMessageContaining("ORDERER_ADMIN_TLS_CERTIFICATE");
    assertThatThrownBy(
            () -> of().apply(new NodeFile("f", "c", "m", "O", "h:1", "b", null, null, open)))
        .hasMessageContaining("ORDERER_OPERATIONS_TLS_CERTIFICATE");
    assertThatThrownBy(() -> of().apply(frontend)).hasMessageContaining("tls-client-roots");
    assertThat(of("GENERAL_TLS_ENABLED=false").apply(frontend).tlsClientRoots()).isEmpty();
  }
}
