package dev.lockstep.cli.options;

import dev.lockstep.launch.GroupSession;
import dev.lockstep.launch.Joiner;
import dev.lockstep.launch.Newcomer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The option by which {@code view} commands admit a replica whose keys were made elsewhere. */
@NullMarked
public final class PublicFileOption {
  @Option(
      names = "--public",
      paramLabel = "FILE",
      description =
          "The public.yaml of a new replica, from 'lockstep replica-keygen' on its own machine. It"
              + " joins in two steps, and its owner starts it in between.")
  private @Nullable Path file;

  /** Made by picocli. */
  PublicFileOption() {}

  public boolean isGiven() {
    return file != null;
  }

  private Newcomer read(GroupSession group) throws IOException {
    return new Newcomer(group, Objects.requireNonNull(file));
  }

  public void add(GroupSession group) throws IOException, InterruptedException {
    Newcomer newcomer = read(group);
    String next = "lockstep view promote DIR " + newcomer.id() + " --public " + file;
    if (!newcomer.admit(next)) {
      group.say("Replica %d is in the group already; '%s' makes it a member.", newcomer.id(), next);
    }
  }

  /**
   * Checks that the file, if there is one, describes this replica; the session learns its owner.
   */
  public void describe(GroupSession group, int id) throws IOException {
    if (isGiven() && read(group).id() != id) {
      throw new IOException(file + " does not describe replica " + id);
    }
  }

  public void replace(GroupSession group, List<Integer> leaving)
      throws IOException, InterruptedException {
    if (leaving.size() > 1) {
      throw new IOException("--public replaces one replica at a time");
    }
    for (int old : leaving) {
      Newcomer newcomer = read(group);
      if (group.manager().view().contains(newcomer.id()) || newcomer.id() == old) {
        throw new IOException(file + " describes replica " + newcomer.id() + ", which is not new");
      }
      if (!newcomer.admit("lockstep view replace DIR " + old + " --public " + file)) {
        Joiner joiner = new Joiner(group, newcomer.id());
        joiner.awaitReady();
        joiner.takePlaceOf(old);
        group.sayRemoved(old);
      }
    }
  }
}
