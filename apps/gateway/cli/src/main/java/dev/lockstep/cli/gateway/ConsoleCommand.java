package dev.lockstep.cli.gateway;

import dev.lockstep.cli.Main;
import dev.lockstep.cli.options.ClusterArgument;
import dev.lockstep.cli.options.LoopbackPort;
import dev.lockstep.cli.web.Serving;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The {@code lockstep console} command. */
@Command(
    name = "console",
    description = {
      "Show a group's health on a web page.",
      "The page is read-only and is served on loopback. It asks the replicas as 'status' does."
    },
    sortOptions = false,
    mixinStandardHelpOptions = true,
    versionProvider = Main.Version.class)
@NullMarked
final class ConsoleCommand implements Callable<Integer> {
  @Mixin private ClusterArgument folder;

  @Option(names = "--open", description = "Open the page in the browser.")
  private boolean open;

  @Option(
      names = "--listen",
      paramLabel = "[127.0.0.1:]PORT",
      converter = LoopbackPort.class,
      defaultValue = "8081",
      description = "The port on 127.0.0.1; 0 takes a free one (default: ${DEFAULT-VALUE}).")
  private int port;

  @Option(
      names = "--admin",
      paramLabel = "ID=HOST:PORT",
      description = "The admin endpoint of a replica on another machine. May be repeated.")
  private Map<Integer, String> admins = new TreeMap<>();

  @Option(
      names = "--site",
      paramLabel = "ID=NAME",
      description = "The site of a replica (default: its host). May be repeated.")
  private Map<Integer, String> sites = new TreeMap<>();

  @Spec private CommandSpec spec;

  /** Made by picocli. */
  ConsoleCommand() {}

  @Override
  public Integer call() throws IOException {
    if (port < 0 || port > 65_535) {
      throw new ParameterException(
          spec.commandLine(), "--listen is " + port + " but must be 0 to 65535");
    }
    Map<Integer, InetSocketAddress> endpoints = new TreeMap<>();
    try {
      admins.forEach((id, text) -> endpoints.put(id, new HostAndPort().convert(text)));
    } catch (CommandLine.TypeConversionException e) {
      throw new ParameterException(spec.commandLine(), "--admin: " + e.getMessage());
    }
    Path path = folder.open().path();
    return Serving.run(serving -> {
      try (ConsolePage page = new ConsolePage(path, port, endpoints, sites)) {
        PrintWriter out = spec.commandLine().getOut();
        out.println("The console is at " + page.address());
        if (open && !page.open()) {
          out.println("No browser could be started; open that address yourself.");
        }
        out.flush();
        serving.await();
      }
    });
  }
}
