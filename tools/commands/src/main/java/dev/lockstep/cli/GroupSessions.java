package dev.lockstep.cli;

import dev.lockstep.cli.cluster.DialWarnings;
import dev.lockstep.config.ClusterDirectory;
import dev.lockstep.launch.GroupSession;
import dev.lockstep.protocol.view.ViewChange;
import java.io.IOException;
import java.io.PrintWriter;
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
    DialWarnings dialWarnings = new DialWarnings();
    return new GroupSession.Listener() {
      @Override
      public void connecting() {
        dialWarnings.hide();
      }

      @Override
      public void check(GroupSession group, ViewChange change) throws InterruptedException {
        extension.checkChange(group, change);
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
