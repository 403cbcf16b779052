package dev.lockstep.benchmarks.compare;

import dev.lockstep.launch.JavaCommand;
import dev.lockstep.testkit.process.ProcessCluster;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Java processes that run classes of this one. */
final class JavaProcess {
  /** The same for all sides, but for what one of them cannot do without. */
  private static final List<String> OPTIONS =
      List.of(
          "-Xmx1g",
          "-XX:+UseParallelGC",
          "-XX:MaxDirectMemorySize=2g",
          "--add-opens=java.base/jdk.internal.misc=ALL-UNNAMED",
          "--add-opens=java.base/sun.nio.ch=ALL-UNNAMED",
          "--add-opens=java.base/java.nio=ALL-UNNAMED",
          "--add-opens=java.base/java.util=ALL-UNNAMED",
          "--add-opens=java.base/java.lang=ALL-UNNAMED");

  private JavaProcess() {}

  /**
   * The beginning of a command line.
   *
   * @param temporary folder for what libraries leave behind
   * @param options of the virtual machine, beside those that all have
   */
  static List<String> command(
      Class<?> main, String classPath, String temporary, List<String> options) {
    List<String> all = new ArrayList<>(OPTIONS);
    all.addAll(options);
    all.addAll(ProcessCluster.PAGES);
    all.add("-Djava.io.tmpdir=" + temporary);
    return JavaCommand.of(all, classPath, main);
  }

  /** Reads on, so that the process is never held up by what it prints. */
  static void drain(BufferedReader out) {
    Thread reader =
        new Thread(
            () -> {
              try {
                while (out.readLine() != null) {
                  // Nobody wants to know.
                }
              } catch (IOException e) {
                // The process was ended.
                return;
              }
            },
            "drain");
    reader.setDaemon(true);
    reader.start();
  }

  /** The last thing that a log says of a failure. */
  static String lastLine(Path log) throws IOException {
    List<String> lines = Files.readAllLines(log);
    String last = "it printed nothing";
    for (String line : lines) {
      if (!line.isBlank() && !line.startsWith("\tat ") && !line.startsWith("\t...")) {
        last = line.strip();
      }
    }
    return last;
  }
}
