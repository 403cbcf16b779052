package dev.lockstep.cli.gateway;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.cli.fixtures.GroupTest;
import dev.lockstep.client.ServiceProxy;
import dev.lockstep.config.ClientDirectory;
import dev.lockstep.typed.Sealed;
import dev.lockstep.typed.TypedClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class SealedValuesTest extends GroupTest {
  private static final String SERVICE = " --service " + Records.Service.class.getName();
  private static final List<String> OWNERS = List.of("acme", "globex", "hooli", "initech");
  private static final String KEY = "Idempotency-Key";

  /** Each plain value, and each text that held one. */
  private final List<String> known = new ArrayList<>(List.of("customer-4711"));

  private String secret(String id) {
    String value = "private-value-of-" + id;
    known.addAll(List.of(value, '"' + value + '"'));
    return value;
  }

  private String entry(String id, String audience) {
    String json =
        "{'id':'%s','secret':{%s,'value':'%s'}}"
            .formatted(id, audience, secret(id))
            .replace('\'', '"');
    known.addAll(List.of(json, "put " + json));
    return json;
  }

  private void found() throws IOException {
    List<String> files = new ArrayList<>();
    for (String owner : OWNERS) {
      int id = files.size();
      group.ok(
          "replica-keygen @%s %d --organisation %1$s --host 127.0.0.1 --base-port %d"
              .formatted(owner, id, group.basePort() + 10 * id));
      files.add("@%s/replica-%d/public.yaml".formatted(owner, id));
    }
    group.ok(
        "init @acme --managers members --ledger --parameter ledger.auditors=all --join "
            + String.join(",", files));
    for (String owner : OWNERS.subList(1, 4)) {
      group.copy("acme/cluster.yaml", owner + "/cluster.yaml");
    }
    for (String owner : OWNERS) {
      group.ok("up @" + owner + SERVICE);
      group.ok("client-cert @" + owner + " app --role writer");
    }
  }

  private String read(String owner, String id) {
    return group.ok("call @%s/client-app get \"%s\"".formatted(owner, id));
  }

  @Test
  void anotherMemberHoldsNoPrivateValueAndAnErasedOneIsInNoBackup() throws Exception {
    found();
    String subject = "'subject':'customer-4711'";
    String globex = "'readers':['globex']";
    try (ServiceProxy proxy =
            ServiceProxy.builder(ClientDirectory.open(group.path("acme/client-app"))).build();
        RunningGateway gateway = RunningGateway.of(group, "@acme/client-app")) {
      TypedClient<Records> client = TypedClient.of(Records.class, proxy);
      Records.Entry mine =
          new Records.Entry("java-1", Sealed.forSubject(secret("java-1"), "customer-4711"));
      assertThat(client.withIdempotencyKey("a").service().put(mine)).isEqualTo(1);
      assertThat(gateway.ask("POST", "/v1/service/put", entry("java-1", subject), KEY, "a"))
          .isEqualTo("200 1");
      assertThat(gateway.ask("POST", "/v1/service/put", entry("java-1", globex), KEY, "a"))
          .contains("key-reused");
      client
          .callAsync(all ->
              all.put(
                  new Records.Entry("java-2", Sealed.forOrganisations(secret("java-2"), "globex"))))
          .join();
      assertThat(gateway.ask("POST", "/v1/service/put", entry("http-1", subject)))
          .isEqualTo("200 3");
      assertThat(gateway.ask("POST", "/v1/service/put", entry("http-2", globex), KEY, "b"))
          .isEqualTo("200 4");
      assertThat(
              group.ok("call @acme/client-app --idempotency-key b put " + entry("http-2", globex)))
          .startsWith("4");
      group.ok("call @acme/client-app put " + entry("shell-1", subject));
      assertThat(group.refused("call @acme/client-app put " + entry("shell-1", globex)))
          .contains("conflict");
      assertThat(
              group.refused(
                  "call @acme/client-app put " + entry("typo", globex).replace("secret", "secert")))
          .contains("'secert' is unknown");
      assertThat(gateway.ask("POST", "/v1/service/put", entry("nobody", "'readers':['nobody']")))
          .startsWith("422")
          .contains("no organisation nobody");
      assertThat(gateway.json("/v1/events/log").findValuesAsText("value")).hasSize(5);
      assertThat(gateway.ask("GET", "/v1/events/log", null))
          .contains(secret("java-1"), secret("http-2"));
      assertThat(
              gateway
                  .json("/openapi.json")
                  .at("/components/schemas/SealedOfString/properties")
                  .has("value"))
          .isTrue();

      group.ok("keyring new-key @globex --propose");
      OWNERS.subList(0, 3).forEach(owner -> group.ok("approve @" + owner + " 1 --yes"));
      group.ok("call @acme/client-app put " + entry("shell-2", globex));
      for (String id : List.of("java-2", "http-2", "shell-2")) {
        assertThat(read("globex", id)).contains(secret(id));
        assertThat(read("hooli", id)).contains("\"author\":\"acme\"").doesNotContain("value");
      }
      assertThat(read("globex", "java-1")).doesNotContain("value");

      Files.writeString(
          group.path("rows.csv"),
          "id,secret.subject,secret.value\nrow-1,customer-4711," + secret("row-1"));
      assertThat(group.run("call @acme/client-app put --from @rows.csv").out()).isNotEmpty();
      assertThat(read("acme", "row-1")).contains(secret("row-1"));

      group.ok("keyring backup @acme @ring-backup");
      group.ok("backup @hooli/replica-2 @hooli/backup");
      assertThat(group.refused("erase @acme customer-4712")).contains("nothing was erased");
      assertThat(client.service().get("java-1").secret().value()).isPresent();
      group.ok("erase @acme customer-4711");
      assertThat(client.service().get("java-1").secret().value()).isEmpty();
      assertThat(gateway.ask("GET", "/v1/events/log", null))
          .startsWith("200")
          .contains(secret("http-2"))
          .doesNotContain(secret("http-1"));
      assertThat(gateway.ask("POST", "/v1/service/put", entry("late", subject))).contains("erased");
    }
    group.ok("ledger mirror @hooli/client-app @hooli/mirror --commands");
    group.ok("trust @hooli/client-app @trust");
    group.ok("ledger audit @hooli/mirror --trust @trust" + SERVICE);
    OWNERS.forEach(owner -> group.ok("down @" + owner));
    for (String part : List.of("replica-2", "backup", "mirror")) {
      String held = allIn(group.path("hooli/" + part));
      assertThat(held.contains("\"shell-1\""))
          .as("the search finds a public value in " + part)
          .isTrue();
      assertThat(known.stream().filter(each -> disguises(each).anyMatch(held::contains)))
          .as(part)
          .isEmpty();
    }
    restoreEverythingFromBeforeTheErasure();
    assertThat(read("acme", "java-2")).contains(secret("java-2"));
    assertThat(read("acme", "java-1")).doesNotContain("value");
  }

  private void restoreEverythingFromBeforeTheErasure() throws IOException {
    group.delete("acme/keyring-acme");
    assertThat(group.refused("keyring new-key @acme --propose")).contains("--new-ring");
    group.ok("keyring restore @acme @ring-backup");
    String join = "";
    for (String owner : OWNERS) {
      group.delete(owner + "/replica-" + OWNERS.indexOf(owner) + "/data");
      if (!join.isEmpty()) {
        group.copy("acme/cluster.yaml", owner + "/cluster.yaml");
      }
      Matcher said =
          Pattern.compile("--join [0-9a-f]+")
              .matcher(
                  group.ok(
                      "restore @hooli/backup @" + owner + " --forget-later-decisions " + join));
      join = join.isEmpty() && said.find() ? said.group() : join;
    }
    OWNERS.forEach(owner -> group.ok("up @" + owner));
  }

  /** The text and the start of its digest, also in hexadecimal and at each offset of Base64. */
  private static Stream<String> disguises(String text) {
    byte[] digest;
    try {
      digest = Arrays.copyOf(MessageDigest.getInstance("SHA-256").digest(text.getBytes(UTF_8)), 16);
    } catch (GeneralSecurityException e) {
      throw new AssertionError(e);
    }
    return Stream.of(text.getBytes(UTF_8), digest)
        .flatMap(bytes ->
            Stream.concat(
                Stream.of(new String(bytes, ISO_8859_1), HexFormat.of().formatHex(bytes)),
                IntStream.range(0, 3)
                    .mapToObj(from ->
                        Base64.getEncoder()
                            .encodeToString(
                                Arrays.copyOfRange(
                                    bytes, from, from + (bytes.length - from) / 3 * 3)))));
  }

  private static String allIn(Path folder) throws IOException {
    StringBuilder all = new StringBuilder();
    try (Stream<Path> files = Files.walk(folder)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        all.append(Files.readString(file, ISO_8859_1).replaceAll("\0{64,}+", ""));
      }
    }
    return all.toString();
  }
}
