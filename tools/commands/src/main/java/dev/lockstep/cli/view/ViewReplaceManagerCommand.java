package dev.lockstep.cli.view;

import dev.lockstep.config.ManagerFiles;
import dev.lockstep.config.Owner;
import dev.lockstep.launch.GroupSession;
import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.view.View;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;

/** The {@code lockstep view replace-manager} command. */
@Command(
    name = "replace-manager",
    description = "Replace one manager key that is stolen, lost or old. The others stay.",
    mixinStandardHelpOptions = true)
@NullMarked
final class ViewReplaceManagerCommand implements Callable<Integer> {
  @Parameters(
      paramLabel = "ID|KEY",
      description = "The member whose owner has the key, or the key as 'show' prints it.")
  private String old;

  @Option(
      names = "--public",
      paramLabel = "FILE",
      required = true,
      description = "The public.yaml of the new key, from 'manager-keygen'.")
  private String successor;

  @ParentCommand private ViewCommand view;

  /** Made by picocli. */
  ViewReplaceManagerCommand() {}

  @Override
  public Integer call() throws IOException, InterruptedException {
    Bytes next = ManagerFiles.publicKey(successor);
    try (GroupSession group = view.open()) {
      View now = group.manager().view();
      ManagerFiles.requireNoneReplaced(List.of(successor), now);
      List<Bytes> keys = new ArrayList<>(now.managers().keys());
      int position =
          keys.indexOf(
              old.matches("\\d{1,9}")
                  ? Owner.keysOf(now).get(Integer.valueOf(old))
                  : ManagerFiles.publicKey(old));
      if (position < 0) {
        throw new IOException(
            old
                + " is neither a manager's key nor a member whose owner has one; see 'lockstep view show DIR'");
      } else if (keys.contains(next) && keys.indexOf(next) != position) {
        throw new IOException(successor + " names the key of another manager");
      }
      keys.set(position, next);
      ViewSetManagersCommand.change(group, new View.Managers(keys, now.managers().needed()));
      return 0;
    }
  }
}
