package dev.lockstep.cli.lab;

import dev.lockstep.benchmarks.scenario.Demo;
import dev.lockstep.cli.Application;
import dev.lockstep.cli.Applications;
import dev.lockstep.cli.web.GroupPage;
import dev.lockstep.crypto.Terminals;
import java.io.Console;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Shows the demonstration on the console's page, besides telling it. */
@NullMarked
final class ConsoleNarrator implements Demo.Narrator, AutoCloseable {
  private static final Duration VIEWER_PATIENCE = Duration.ofSeconds(60);

  private final Demo.Narrator story;
  private @Nullable GroupPage page;

  ConsoleNarrator(Demo.Narrator story) {
    this.story = story;
  }

  @Override
  public void beforeLoad(Path clusterFolder) throws IOException, InterruptedException {
    for (Application application : Applications.all()) {
      page = page == null ? application.page(clusterFolder).orElse(null) : page;
    }
    if (page == null) {
      throw new IOException("--console needs lockstep-gateway-cli on the class path");
    }
    say("The show starts when you open this page, or in a minute: " + page.address());
    page.open();
    page.awaitViewer(VIEWER_PATIENCE);
  }

  @Override
  public boolean watchesReplicas() {
    return true;
  }

  @Override
  public void happened(String what) {
    if (page != null) {
      page.note("Demo: " + what + ".");
    }
  }

  @Override
  public void beforeEnd() {
    Console terminal = Terminals.console();
    if (terminal != null) {
      say("Press Enter to stop the replicas and the page.");
      terminal.readLine();
    }
  }

  @Override
  public void say(String text) {
    story.say(text);
  }

  @Override
  public void progress(double seconds, double rate) {
    story.progress(seconds, rate);
  }

  @Override
  public void close() {
    if (page != null) {
      page.close();
    }
  }
}
