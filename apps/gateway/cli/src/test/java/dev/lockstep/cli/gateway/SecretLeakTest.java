package dev.lockstep.cli.gateway;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.lockstep.api.DirectQueries;
import dev.lockstep.api.KeyedCommand;
import dev.lockstep.api.ManagedService;
import dev.lockstep.api.MessageContext;
import dev.lockstep.api.Service;
import dev.lockstep.api.ServiceHost;
import dev.lockstep.api.Snapshot;
import dev.lockstep.api.VersionedService;
import dev.lockstep.apps.secret.SecretClient;
import dev.lockstep.apps.secret.SecretClient.PutOption;
import dev.lockstep.apps.secret.SecretException;
import dev.lockstep.apps.secret.SecretService;
import dev.lockstep.cli.ClientFolders;
import dev.lockstep.cli.fixtures.GroupTest;
import dev.lockstep.client.ServiceProxy;
import dev.lockstep.config.ReplicaDirectory;
import dev.lockstep.replica.ServiceReplica;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Sends one value through each entry with each option, and searches all that the replicas got. */
@Tag("integration")
class SecretLeakTest extends GroupTest {
  private static final String VALUE = "correct-horse-battery-staple";
  private static final String PATH = "/v1/secrets/http";
  private static final String KEY = "Idempotency-Key";
  private static final int HASH_BYTES = 16;

  private final List<ServiceReplica> replicas = new ArrayList<>();

  /** Reads and direct queries, which are in no file. */
  private final StringBuffer queries = new StringBuffer();

  /** All texts from which a guess of the value can be tested. */
  private final Set<String> telling = new HashSet<>(List.of(VALUE));

  private final class Tapped implements Service, DirectQueries, ManagedService, VersionedService {
    private final SecretService service;

    Tapped(ServiceHost host) {
      service = new SecretService(host);
    }

    @Override
    public byte[] executeOrdered(byte[] command, MessageContext context) {
      return service.executeOrdered(command, context);
    }

    @Override
    public byte[] executeUnordered(byte[] query, MessageContext context) {
      queries.append(text(query));
      return service.executeUnordered(query, context);
    }

    @Override
    public byte[] answer(byte[] query, MessageContext context) {
      queries.append(text(query));
      return service.answer(query, context);
    }

    @Override
    public Snapshot snapshot() {
      return service.snapshot();
    }

    @Override
    public void restore(InputStream in) throws IOException {
      service.restore(in);
    }

    @Override
    public void setApprovals(Approvals approvals) {
      service.setApprovals(approvals);
    }

    @Override
    public int version() {
      return service.version();
    }
  }

  @AfterEach
  void stopReplicas() {
    replicas.parallelStream().forEach(ServiceReplica::close);
    replicas.clear();
  }

  @Test
  void noReplicaGetsTheValueOrAnythingThatFollowsFromItAlone() throws Exception {
    group.ok("secret init @g --base-port " + group.basePort());
    group.ok("client-cert @g bob --role admin");
    for (int id = 0; id < 4; id++) {
      ReplicaDirectory folder = ReplicaDirectory.open(group.path("g/replica-" + id));
      replicas.add(ServiceReplica.hosting(folder, Tapped::new).start());
    }
    throughAGateway("@g");
    throughTheCommands();
    throughAGateway("@g/client-bob");
    throughTheLibrary();
    stopReplicas();

    String log = filesOf(0);
    int between = log.indexOf("by-command");
    assertThat(hashesOfKeyedCommands(log.substring(between)))
        .as("equal requests of another identity give other hashes")
        .hasSizeGreaterThan(10)
        .doesNotContainAnyElementsOf(hashesOfKeyedCommands(log.substring(0, between)));
    String all = queries + log + filesOf(1) + filesOf(2) + filesOf(3);
    assertThat(all.contains(digest("SHA-256", "a plain key").substring(0, HASH_BYTES)))
        .as("the search finds a hash that is there")
        .isTrue();
    for (String text : telling) {
      for (String form : formsOf(text)) {
        assertThat(all.contains(form.substring(0, HASH_BYTES))).as(text).isFalse();
      }
    }
  }

  /** Callers often make a key from a hash of the request. Some of these requests are refused. */
  private void throughAGateway(String client) throws Exception {
    String derived = HexFormat.of().formatHex(bytes(digest("SHA-256", VALUE)));
    List<List<String>> conditions =
        List.of(List.of(), List.of("If-Match", "*"), List.of("If-None-Match", "*"));
    try (RunningGateway gateway = RunningGateway.of(group, client)) {
      int count = 0;
      for (String query : List.of("", "?coOwner=true", "?newValue=true")) {
        for (List<String> condition : conditions) {
          put(gateway, PATH + query, condition, derived + count++);
        }
      }
      gateway.ask("GET", PATH, null, KEY, derived);
      gateway.ask("POST", "/v1/secret-access/http", VALUE, KEY, derived + count);
      gateway.ask("DELETE", PATH, null, KEY, derived);
      telling.add(derived);
    }
  }

  private void put(RunningGateway gateway, String uri, List<String> condition, String key)
      throws Exception {
    String request = "putSecret %s {%s}\n%s".formatted(uri, String.join("=", condition), VALUE);
    telling.addAll(List.of(key, key + "\n1", request, key + "\n" + request));
    String[] keyed = Stream.concat(condition.stream(), Stream.of(KEY, key)).toArray(String[]::new);
    for (String[] headers : List.of(keyed, keyed, condition.toArray(String[]::new))) {
      assertThat(gateway.call("PUT", uri, VALUE, headers).statusCode())
          .isIn(200, 403, 404, 409, 412);
    }
  }

  private void throughTheCommands() throws IOException {
    Files.writeString(group.path("value"), VALUE);
    for (String option :
        List.of("--new-value", "", "--reader bob", "--co-owner", "--if-version 4")) {
      group.ok("secret put @g by-command @value " + option);
    }
    group.refused("secret put @g by-command @value --new-value");
    group.refused("secret put @g/client-bob by-command @value");
    group.ok("secret reshare @g by-command --threshold 3");
    group.ok("secret get @g/client-bob by-command --out @copy");
    assertThat(group.path("copy")).hasContent(VALUE);
  }

  private void throughTheLibrary() throws IOException {
    Duration patience = Duration.ofSeconds(60);
    try (ServiceProxy proxy =
        ClientFolders.connect(ClientFolders.open(group.path("g")), patience)) {
      new SecretClient(proxy, proxy.withIdempotencyKey("a plain key"), patience)
          .put("library", bytes(VALUE), List.of());
      SecretClient secrets = new SecretClient(proxy, patience);
      secrets.put("library", bytes(VALUE), List.of());
      secrets.putAsCoOwner("library", bytes(VALUE), List.of());
      assertThatThrownBy(() ->
              secrets.putIf(
                  any -> true, "library", bytes(VALUE), List.of(), Set.of(PutOption.values())))
          .isInstanceOf(SecretException.class);
      secrets.reshare("library");
      assertThat(text(secrets.get("library"))).isEqualTo(VALUE);
    }
  }

  private String filesOf(int replica) throws IOException {
    StringBuilder all = new StringBuilder();
    try (Stream<Path> files = Files.walk(group.path("g/replica-" + replica + "/data"))) {
      for (Path file : files.filter(Files::isRegularFile).sorted().toList()) {
        all.append(Files.readString(file, ISO_8859_1).replaceAll("\0{64,}+", "\0"));
      }
    }
    return all.toString();
  }

  /** Those of the keys and of the requests. */
  private static List<String> hashesOfKeyedCommands(String all) {
    String sample =
        text(KeyedCommand.withDeadline(KeyedCommand.of("key", new byte[0], new byte[0])));
    String start = sample.substring(0, sample.length() - 2 * HASH_BYTES);
    List<String> hashes = new ArrayList<>();
    for (int at = all.indexOf(start); at >= 0; at = all.indexOf(start, at + 1)) {
      int first = at + start.length();
      hashes.add(all.substring(first, first + HASH_BYTES));
      hashes.add(all.substring(first + HASH_BYTES, first + 2 * HASH_BYTES));
    }
    return hashes;
  }

  /** The text and its digests, each as it is, in hexadecimal and in Base64. */
  private static List<String> formsOf(String text) throws Exception {
    List<String> raw = new ArrayList<>(text.equals(VALUE) ? List.of(text) : List.of());
    for (String algorithm : List.of("MD5", "SHA-1", "SHA-256", "SHA-512", "SHA3-256")) {
      raw.add(digest(algorithm, text));
      raw.add(digest(algorithm, digest(algorithm, text)));
    }
    return raw.stream()
        .flatMap(each ->
            Stream.of(
                each,
                HexFormat.of().formatHex(bytes(each)),
                Base64.getEncoder().encodeToString(bytes(each))))
        .toList();
  }

  private static String digest(String algorithm, String text) throws Exception {
    return text(MessageDigest.getInstance(algorithm).digest(bytes(text)));
  }

  private static String text(byte[] bytes) {
    return new String(bytes, ISO_8859_1);
  }

  private static byte[] bytes(String text) {
    return text.getBytes(ISO_8859_1);
  }
}
