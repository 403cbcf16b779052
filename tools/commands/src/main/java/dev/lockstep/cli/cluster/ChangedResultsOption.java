package dev.lockstep.cli.cluster;

import dev.lockstep.cli.CommandFailure;
import dev.lockstep.cli.LocalReplica;
import dev.lockstep.cli.Text;
import dev.lockstep.launch.ReplicaProcesses;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** The picocli mixin by which an operator lets new code change past results. */
@NullMarked
final class ChangedResultsOption {
  private static final String NAME = "--accept-changed-results";

  @Option(
      names = NAME,
      paramLabel = "CODE",
      converter = Fingerprint.class,
      description =
          "Let the code with this fingerprint, which its refusal names, CHANGE ACKNOWLEDGED RESULTS."
              + " All replicas must start from the same checkpoint. Signed results never change.")
  private @Nullable String code;

  /** Made by picocli. */
  ChangedResultsOption() {}

  static final class Fingerprint implements ITypeConverter<String> {
    @Override
    public String convert(String value) {
      if (!value.matches("\\p{XDigit}{16}")) {
        throw new TypeConversionException(
            "'"
                + Text.printable(value)
                + "' is not the 16 hexadecimal digits that the refusal names");
      }
      return value;
    }
  }

  Optional<String> code() {
    return Optional.ofNullable(code);
  }

  ReplicaProcesses.Command addTo(ReplicaProcesses.Command command) {
    List<String> arguments = new ArrayList<>(command.arguments());
    code().ifPresent(given -> arguments.addAll(List.of(NAME, given)));
    return new ReplicaProcesses.Command(arguments, command.serviceClass());
  }

  /** A replica keeps the old results up to its checkpoint, and all of them while it runs. */
  void requireSameStart(List<LocalReplica> replicas) throws IOException {
    if (code == null) {
      return;
    }
    Set<Long> checkpoints = new TreeSet<>();
    for (LocalReplica replica : replicas) {
      if (!replica.isRetired()) {
        if (replica.isInUse()) {
          throw new CommandFailure(
              "replica "
                  + replica.id()
                  + " is running, and would keep the old results; stop the whole group first");
        }
        checkpoints.add(replica.checkpoint());
      }
    }
    if (checkpoints.size() > 1) {
      throw new CommandFailure(
          "the replicas would replay from different checkpoints, at instances "
              + checkpoints
              + ", and reach different states; restore one backup on all of them first");
    }
  }
}
