package dev.lockstep.cli;

import dev.lockstep.protocol.view.SiteMatrix;
import dev.lockstep.simulator.plan.Geography;
import java.io.IOException;
import java.text.Normalizer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** The picocli mixin that says where the replicas and clients of a planned group are. */
@NullMarked
final class SiteOptions {
  @Option(
      names = "--matrix",
      paramLabel = "FILE",
      description =
          "Round trips in ms, as CSV whose first row and column name the sites (default: ec2, five built-in regions).")
  private String file = MatrixFile.EC2;

  @Option(
      names = "--sites",
      paramLabel = "SITE",
      split = ",",
      description = "The sites of the replicas (default: all of the matrix).")
  private List<String> sites = new ArrayList<>();

  @Option(
      names = "--clients",
      paramLabel = "SITE",
      split = ",",
      description = "The sites of the clients (default: all of the matrix).")
  private List<String> clients = new ArrayList<>();

  /** Reads the matrix and finds the sites in it. */
  Geography geography(CommandSpec command, int jitterPercent) throws IOException {
    SiteMatrix matrix = MatrixFile.read(command, file, sites, clients);
    return new Geography(
        matrix,
        positions(command, matrix, sites),
        positions(command, matrix, clients),
        jitterPercent);
  }

  /** The positions of the named sites in the matrix, or of all sites if none is named. */
  static List<Integer> positions(CommandSpec command, SiteMatrix matrix, List<String> names) {
    return positions(command, matrix.sites(), names);
  }

  static List<Integer> positions(CommandSpec command, List<String> all, List<String> names) {
    List<Integer> positions = new ArrayList<>();
    for (String name : names.isEmpty() ? all : names) {
      int position = all.indexOf(Normalizer.normalize(name.strip(), Normalizer.Form.NFC));
      if (position < 0) {
        throw new ParameterException(
            command.commandLine(),
            "there is no site '"
                + Text.printable(name)
                + "' in the matrix; it has "
                + String.join(", ", all));
      }
      positions.add(position);
    }
    return positions;
  }
}
