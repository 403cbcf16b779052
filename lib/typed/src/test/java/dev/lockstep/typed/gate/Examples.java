package dev.lockstep.typed.gate;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.tools.ToolProvider;

/** Compiles the small services of a table, each into a package of its own. */
final class Examples {
  private static final String IMPORTS =
      "import static java.nio.charset.StandardCharsets.UTF_8; "
          + Stream.of(
                  ("dev.lockstep.api dev.lockstep.typed java.io java.math java.time java.time.format"
                          + " java.util java.util.concurrent java.util.concurrent.atomic"
                          + " java.util.function java.util.stream com.google.common.base"
                          + " com.google.common.collect com.google.common.hash com.google.common.io"
                          + " com.google.common.math com.google.common.primitives"
                          + " org.apache.commons.lang3 org.apache.commons.lang3.builder"
                          + " org.apache.commons.lang3.math org.apache.commons.lang3.mutable"
                          + " org.apache.commons.lang3.tuple")
                      .split(" "))
              .map(name -> "import " + name + ".*; ")
              .collect(Collectors.joining())
          + "import java.util.Objects; import java.util.Optional; import java.util.function.Function; "
          + "import java.util.function.Supplier; import com.google.common.base.Strings; "
          + "import com.google.common.collect.Range; ";

  private static final String TYPED =
      """
      public interface Shop {
        enum Kind { BOOK, FOOD }
        record Item(String name, long price, Kind kind) {}
        String call(Item item) throws Exception;
        default long total() { return 0; }
        abstract class Base extends TypedService implements Shop {
          static final org.slf4j.Logger LOG = org.slf4j.LoggerFactory.getLogger("shop");
          final StoredMap<String, Item> items = map("items", String.class, Item.class);
          final StoredMap<String, Long> sums = map("sums", String.class, Long.class);
          final ServiceHost host;
          Base(ServiceHost host) { super(host, Shop.class); this.host = host; }
        }
      }
      """;

  private static final String BYTES =
      """
      public interface Shop {
        abstract class Base implements dev.lockstep.api.Service {
          long total;
          Base(ServiceHost host) {}
          abstract byte[] call(byte[] command);
          void save(DataOutputStream out) throws IOException {}
          public byte[] executeOrdered(byte[] command, MessageContext any) { return call(command); }
          public byte[] executeUnordered(byte[] command, MessageContext any) { return command; }
          public Snapshot snapshot() {
            long now = total;
            return stream -> { var out = new DataOutputStream(stream); out.writeLong(now); save(out); };
          }
          public void restore(InputStream in) throws IOException { total = new DataInputStream(in).readLong(); }
        }
      }
      """;

  /**
   * One case of a table.
   *
   * @param place the file and the line that is marked, or nothing
   */
  record Example(String name, String expected, String place, String className) {
    @Override
    public String toString() {
      return name;
    }
  }

  private Examples() {}

  /** Writes the sources and the classes into the folder. */
  static List<Example> compile(String table, Path folder) throws IOException {
    String text;
    try (InputStream in = Examples.class.getResourceAsStream(table)) {
      text = new String(in.readAllBytes(), UTF_8);
    }
    List<Example> all = new ArrayList<>();
    List<Path> sources = new ArrayList<>();
    for (String each : Stream.of(text.split("\n== ")).skip(1).toList()) {
      List<String> lines = each.lines().toList();
      String[] head = lines.get(0).split(" \\| ");
      String name = table.replace(".txt", "") + all.size();
      String top = "package " + name + "; " + IMPORTS;
      Path own = Files.createDirectories(folder.resolve(name));
      sources.add(
          Files.writeString(
              own.resolve("Shop.java"), top + (head[0].startsWith("bytes:") ? BYTES : TYPED)));
      sources.add(
          Files.writeString(
              own.resolve("Service.java"),
              top
                  + "public final class Service extends Shop.Base {"
                  + " public Service(ServiceHost host) throws Exception { super(host); }"
                  + each.substring(lines.get(0).length())
                  + "\n}"));
      String place = "";
      for (int i = 0; i < lines.size(); i++) {
        place = lines.get(i).endsWith("// here") ? name + "/Service.java:" + (i + 1) + ": " : place;
      }
      all.add(new Example(head[0], head.length > 1 ? head[1] : "", place, name + ".Service"));
    }
    compile(folder, sources);
    return all;
  }

  /** Compiles against the test's class path and the folder, into that folder. */
  static void compile(Path folder, List<Path> sources) {
    String path = System.getProperty("java.class.path") + File.pathSeparator + folder;
    String[] arguments =
        Stream.concat(
                Stream.of("-proc:none", "-nowarn", "-cp", path, "-d", folder.toString()),
                sources.stream().map(Path::toString))
            .toArray(String[]::new);
    assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments)).isZero();
  }

  static URLClassLoader loaderOf(Path folder) throws IOException {
    return new URLClassLoader(new URL[] {folder.toUri().toURL()}, Examples.class.getClassLoader());
  }
}
