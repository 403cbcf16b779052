package dev.lockstep.cli.lab;

import dev.lockstep.cli.input.MatrixFile;
import dev.lockstep.protocol.view.SiteMatrix;
import dev.lockstep.simulator.plan.Geography;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;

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
        MatrixFile.positions(command, matrix, sites),
        MatrixFile.positions(command, matrix, clients),
        jitterPercent);
  }
}
