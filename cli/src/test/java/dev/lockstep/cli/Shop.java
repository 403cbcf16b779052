package dev.lockstep.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.api.StoredService;
import dev.lockstep.cli.fixtures.TestGroup;
import dev.lockstep.client.ServiceProxy;
import dev.lockstep.config.ClientDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.spi.ToolProvider;

/** Compiles and calls versions of a user's service, which stores one number. */
final class Shop {
  static final String ANY_STEP = "if (x > n) { n = x; reply = \"accepted\"; }";
  static final String STEPS_OF_TEN = ANY_STEP.replace("x > n", "x >= n + 10");

  private static final String SOURCE =
      """
      package shop;
      import dev.lockstep.api.*;
      @Deterministic("its tests are about the faults that the gate cannot see")
      public final class Shop extends StoredService %s {
        private static final byte[] KEY = {1};
        private final ServiceHost host;
        public Shop(ServiceHost host) { super(host); this.host = host; }
        %s
        protected byte[] execute(byte[] command, MessageContext context, SortedStore store) {
          long n = store.get(KEY) == null ? 0 : Long.parseLong(new String(store.get(KEY)));
          if (command.length == 0) return Long.toString(n).getBytes();
          long x = Long.parseLong(new String(command));
          String reply = "refused";
          %s
          store.put(KEY, Long.toString(n).getBytes());
          return reply.getBytes();
        }
      }
      """;

  private Shop() {}

  /** The rule sees the bid {@code x}, and may set the state {@code n} and the {@code reply}. */
  static void build(TestGroup group, String folder, String rule) throws Exception {
    compile(group, folder, SOURCE.formatted("", "", rule));
  }

  /** The same with a range of versions, and the body of {@code onUpgrade}. */
  static void build(
      TestGroup group, String folder, String rule, int oldest, int newest, String upgrade)
      throws Exception {
    String methods =
        "public int oldestVersion() { return %d; } public int version() { return %d; } public void onUpgrade(int version) { %s }"
            .formatted(oldest, newest, upgrade);
    compile(group, folder, SOURCE.formatted("implements VersionedService", methods, rule));
  }

  /**
   * A condition for a rule: whether the file {@code @elsewhere-N} puts its replica in another
   * environment.
   */
  static String isElsewhere(TestGroup group) {
    return "new java.io.File(\"" + group.path("elsewhere-") + "\" + host.replica()).exists()";
  }

  /** As {@link #build}, with the number in a field. */
  static void buildWithField(TestGroup group, String folder, String rule) throws Exception {
    compile(
        group,
        folder,
        """
        package shop;
        import dev.lockstep.api.*;
        import java.io.*;
        public final class Shop implements Service {
          private long n;
          public byte[] executeUnordered(byte[] query, MessageContext context) { return ("" + n).getBytes(); }
          public byte[] executeOrdered(byte[] command, MessageContext context) {
            if (command.length == 0) return executeUnordered(command, context);
            long x = Long.parseLong(new String(command));
            String reply = "ok";
            %s
            return reply.getBytes();
          }
          public Snapshot snapshot() { long now = n; return out -> new DataOutputStream(out).writeLong(now); }
          public void restore(InputStream in) throws IOException { n = new DataInputStream(in).readLong(); }
        }
        """
            .formatted(rule));
  }

  private static void compile(TestGroup group, String folder, String text) throws Exception {
    Path source = Files.createDirectories(group.path(folder)).resolve("Shop.java");
    Files.writeString(source, text);
    Path api =
        Path.of(StoredService.class.getProtectionDomain().getCodeSource().getLocation().toURI());
    String[] arguments = {
      "-proc:none", "-cp", api.toString(), "-d", source.getParent().toString(), source.toString()
    };
    assertThat(ToolProvider.findFirst("javac").orElseThrow().run(System.out, System.err, arguments))
        .isZero();
  }

  /** Starts {@code @g} with this rule as {@code @v1}, and bids 100 and 105. */
  static void start(TestGroup group, String rule) throws Exception {
    build(group, "v1", rule);
    group.ok("up @g --service shop.Shop --classpath @v1");
    bid(group, 100, 105);
  }

  static ServiceProxy connect(TestGroup group) throws IOException {
    return ServiceProxy.builder(ClientDirectory.open(group.path("g/client"))).build();
  }

  static void bid(TestGroup group, long... bids) throws IOException {
    try (ServiceProxy proxy = connect(group)) {
      for (long bid : bids) {
        proxy.invokeOrdered(Long.toString(bid).getBytes(UTF_8));
      }
    }
  }

  static long highest(TestGroup group) throws IOException {
    try (ServiceProxy proxy = connect(group)) {
      return Long.parseLong(new String(proxy.invokeUnordered(new byte[0]), UTF_8));
    }
  }
}
