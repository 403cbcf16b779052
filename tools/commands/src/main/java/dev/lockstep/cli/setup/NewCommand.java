package dev.lockstep.cli.setup;

import dev.lockstep.cli.options.BuildVersion;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The {@code lockstep new} command. */
@NullMarked
@Command(
    name = "new",
    description = {
      "Write a Maven project with a service, its tests and a client, to start from.",
      "The folder must be new or empty. Its name is the name of the artifact."
    },
    sortOptions = false,
    mixinStandardHelpOptions = true,
    versionProvider = BuildVersion.class)
@SuppressWarnings("NullAway.Init")
public // picocli sets the fields
final class NewCommand implements Callable<Integer> {
  @Parameters(paramLabel = "DIR", description = "The folder to make, like my-service.")
  private Path directory;

  @Option(
      names = "--package",
      paramLabel = "NAME",
      description =
          "The Java package and Maven group (default: com.example and the folder's name).")
  private @Nullable String javaPackage;

  @Spec private CommandSpec spec;

  @Override
  public Integer call() throws IOException {
    String name = Objects.toString(directory.toAbsolutePath().normalize().getFileName(), "");
    ProjectTemplate project;
    try {
      project =
          new ProjectTemplate(
              name, javaPackage == null ? ProjectTemplate.defaultPackage(name) : javaPackage);
    } catch (IllegalArgumentException e) {
      throw new ParameterException(spec.commandLine(), e.getMessage());
    }
    PrintWriter out = spec.commandLine().getOut();
    project.writeTo(directory).forEach(out::println);
    out.printf(
        """

        Next, in %1$s:
          mvn package
          lockstep init cluster
          mkdir cluster/code-1 && cp -r target/%3$s.jar target/lib cluster/code-1
          lockstep up cluster --service %2$s --classpath cluster/code-1/%3$s.jar
          java -jar target/%3$s.jar cluster/client add apples 3
          lockstep down cluster

        Maven needs Lockstep in its local repository. README.md says how, and how to do without Maven.
        """,
        directory, project.serviceClass(), name);
    out.flush();
    return 0;
  }
}
