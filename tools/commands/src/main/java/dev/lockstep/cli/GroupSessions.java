package dev.lockstep.cli;

import dev.lockstep.api.InvocationException;
import dev.lockstep.cli.cluster.DialWarnings;
import dev.lockstep.cli.cluster.Loss;
import dev.lockstep.config.ClusterDirectory;
import dev.lockstep.launch.GroupException;
import dev.lockstep.launch.GroupSession;
import dev.lockstep.protocol.view.View;
import dev.lockstep.protocol.view.ViewChange;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/** Opens a {@link GroupSession} for a command. */
@NullMarked
public final class GroupSessions {
  private GroupSessions() {}

  /** Prints the session's progress, and hides failed dials until it is closed. */
  public static GroupSession open(ClusterDirectory directory, PrintWriter out, int timeoutSeconds)
      throws IOException, InterruptedException {
    return open(directory, out, timeoutSeconds, Applications.extensionOf(directory));
  }

  public static GroupSession open(
      ClusterDirectory directory, PrintWriter out, int timeoutSeconds, GroupExtension extension)
      throws IOException, InterruptedException {
    return new GroupSession(directory, listener(out, extension), timeoutSeconds);
  }

  public static GroupSession.Listener listener(PrintWriter out, GroupExtension extension) {
    return listener(out, extension, false, List.of());
  }

  /** A forced change skips the application's checks, and only lists what it loses. */
  public static GroupSession.Listener listener(
      PrintWriter out, GroupExtension extension, boolean isForced, List<String> givenUp) {
    DialWarnings dialWarnings = new DialWarnings();
    return new GroupSession.Listener() {
      private List<Loss> foreseen = List.of();

      @Override
      public void connecting() {
        dialWarnings.hide();
      }

      @Override
      public void check(GroupSession group, ViewChange change) throws InterruptedException {
        foreseen = losses(group, change);
        Optional<String> refusal =
            Loss.refusal(foreseen, name -> isForced || givenUp.contains(name), out);
        if (refusal.isPresent()) {
          throw new GroupException(refusal.get());
        } else if (!isForced) {
          extension.checkChange(group, change);
        }
      }

      @Override
      public void foresee(GroupSession group, ViewChange remaining) {
        if (!isForced) {
          // The step itself lists what is given up.
          Loss.refusal(
                  losses(group, remaining), givenUp::contains, new PrintWriter(Writer.nullWriter()))
              .ifPresent(refusal -> {
                throw new GroupException(refusal);
              });
        }
      }

      private List<Loss> losses(GroupSession group, ViewChange change) {
        try {
          return extension.losses(group, ViewChange.of(group.manager().view()), change);
        } catch (InvocationException e) {
          if (!isForced) {
            throw e;
          }
          progress("WARNING: the service does not tell what this change loses: " + e.getMessage());
          return List.of();
        }
      }

      @Override
      public void changed(GroupSession group, View before) {
        View now = group.manager().view();
        if (!now.members().stream().allMatch(each -> before.contains(each.replica()))) {
          extension.adviceForNewMembers().ifPresent(this::progress);
        }
        if (now.faults() <= before.faults()) {
          return;
        }
        try {
          extension.losses(group, ViewChange.of(before), ViewChange.of(now)).stream()
              .filter(
                  each -> foreseen.stream().noneMatch(known -> known.name().equals(each.name())))
              .forEach(each ->
                  progress(
                      "WARNING: after a write during the change, %s; %s."
                          .formatted(each.danger(), each.remedy())));
        } catch (InvocationException e) {
          progress(
              "WARNING: the service does not tell what was written during the change: "
                  + e.getMessage());
        }
      }

      @Override
      public void progress(String line) {
        out.println(line);
        out.flush();
      }

      @Override
      public void closed() {
        dialWarnings.show();
      }
    };
  }
}
