package dev.lockstep.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.cli.fixtures.GroupTest;
import dev.lockstep.testsupport.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.spi.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The commands refuse a typed service's mistakes before a replica runs them. */
@Tag("integration")
@Timeout(180)
class TypedEditionsTest extends GroupTest {
  private static final String SOURCE =
      """
      package shop;
      import dev.lockstep.typed.*;
      import java.util.*;
      public final class Notes extends TypedService implements Api {
        final StoredMap<String, Note> notes = map("notes", String.class, Note.class);
        public Notes(dev.lockstep.api.ServiceHost host) { super(host, Api.class); }
        public void add(String name) { notes.put(name, new Note(name, Optional.empty())); %s }
        public void tick() {}
      }
      interface Api { void add(String name); void tick(); }
      record Note(String name, @Since(2) Optional<String> text) { Note { %s } }
      """;

  /** Overwrites the earlier edition. */
  private void build(String inCall, String inConstructor) throws IOException {
    Path source = Files.createDirectories(group.path("code")).resolve("Notes.java");
    Files.writeString(source, SOURCE.formatted(inCall, inConstructor));
    String[] arguments = {
      "-proc:none",
      "-cp",
      System.getProperty("java.class.path"),
      "-d",
      source.getParent().toString(),
      source.toString()
    };
    assertThat(ToolProvider.findFirst("javac").orElseThrow().run(System.out, System.err, arguments))
        .isZero();
  }

  @Test
  void aFirstStartNamesTheLineUnlessTheOperatorAccepts() throws Exception {
    build("notes.remove(UUID.randomUUID().toString());", "");
    group.init("--replicas 1");
    String up = "up @g --service shop.Notes --classpath @code";
    assertThat(group.refused(up))
        .contains("nothing was started", "shop/Notes.java:7: UUID.randomUUID()");
    group.ok(up + " --accept-findings");
    group.ok("call @g tick");
    group.ok("down @g");
    group.ok("up @g");
    Await.until("a warning", () -> group.run("status @g").out().contains("[code_finding]"));
  }

  @Test
  void aDefaultThatAnOverwrittenEditionGaveMustStay() throws Exception {
    String fills = "text = text.or(() -> Optional.of(\"none\"));";
    build("", fills);
    group.init("--replicas 1 --parameter lockstep.service-version=1");
    group.edit("g/cluster.yaml", text -> text.replace("period: 10000", "period: 10"));
    group.ok("up @g --service shop.Notes --classpath @code");
    group.ok("call @g add \"a\"");
    group.ok("view @g upgrade-service");
    for (int i = 0; i < 5; i++) {
      group.ok("call @g tick");
    }
    group.ok("down @g");

    build("", "");
    String message = "reads the entry \"a\" of 'notes' as another value";
    assertThat(group.refused("up @g")).contains("nothing was changed", message);
    assertThat(group.run("up @g --no-replay").out()).contains(message);
    build("int unused = 1;", fills);
    group.ok("up @g");
  }
}
