package dev.lockstep.launch;

import dev.lockstep.client.GroupGovernance;
import dev.lockstep.client.GroupManager;
import dev.lockstep.client.ServiceProxy;
import dev.lockstep.config.ClientDirectory;
import dev.lockstep.config.ClientSettings;
import dev.lockstep.config.Clients;
import dev.lockstep.config.ClusterDirectory;
import dev.lockstep.config.GroupProposal;
import dev.lockstep.protocol.bytes.Bytes;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.NullMarked;

/** A connection as the owner of a folder's organisation, for its revocations and proposals. */
@NullMarked
public final class OwnerConnection implements AutoCloseable {
  /** The help of the option {@code --propose}, whose value may be left out. */
  public static final String PROPOSE_HELP =
      "Only propose the change. The group keeps it for 'lockstep approve', or FILE does for 'view approve' and 'view submit'.";

  private final ServiceProxy proxy;

  /** Finds out who the group is now. */
  public OwnerConnection(ClientDirectory owner, int timeoutSeconds) throws InterruptedException {
    proxy = connect(owner, timeoutSeconds);
    try {
      new GroupManager(owner.cluster(), proxy, List.of()).refresh(timeoutSeconds);
    } catch (TimeoutException e) {
      proxy.close();
      throw new GroupException(e.getMessage() + ". See 'lockstep status'");
    }
  }

  static ServiceProxy connect(ClientDirectory client, int timeoutSeconds) {
    ClientSettings own = client.settings();
    return ServiceProxy.builder(client)
        .settings(
            new ClientSettings(
                own.timing().withCallTimeout(TimeUnit.SECONDS.toMicros(timeoutSeconds)),
                own.queuedCalls()))
        .build();
  }

  public GroupGovernance governance() {
    return new GroupGovernance(proxy);
  }

  /** Whether {@code --propose} names no file. */
  public static boolean isGroup(Path proposal) {
    return proposal.toString().isEmpty();
  }

  /** Gives a proposal to the group, and returns what to tell the operator. */
  public static String propose(
      ClusterDirectory directory, boolean isCommand, Bytes body, int needed, int timeoutSeconds)
      throws IOException, InterruptedException {
    try (OwnerConnection owner = new OwnerConnection(Clients.asOwner(directory), timeoutSeconds)) {
      GroupProposal made = owner.governance().propose(isCommand, body);
      return "Proposal %d needs %d of the managers to run 'lockstep approve DIR %1$d'."
          .formatted(made.number(), needed);
    }
  }

  @Override
  public void close() {
    proxy.close();
  }
}
