package dev.lockstep.cli.managers;

import dev.lockstep.api.InvocationTimeoutException;
import dev.lockstep.api.Invoker;
import dev.lockstep.cli.CommandFailure;
import dev.lockstep.client.ServiceProxy;
import dev.lockstep.protocol.view.RulesVersion;
import dev.lockstep.protocol.view.View;
import dev.lockstep.services.command.QuotaClient;
import dev.lockstep.services.command.Status;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;

/** Sets the state quota of a group as its managers approve it. */
@NullMarked
public final class QuotaChange {
  private static final long RETRY_MILLIS = 200;

  private final Path folder;
  private final ServiceProxy proxy;
  private final Function<Invoker, QuotaClient> clients;

  public QuotaChange(Path folder, ServiceProxy proxy, Function<Invoker, QuotaClient> clients) {
    this.folder = folder;
    this.proxy = proxy;
    this.clients = clients;
  }

  /**
   * Sets or removes the quota.
   *
   * @param allUpgraded the operator's word that no replica is older than quotas
   * @param patience how long to wait for all members to confirm that
   * @return false if the change was only proposed
   */
  public boolean set(
      OptionalLong bytes,
      boolean allUpgraded,
      Duration patience,
      ApprovalOptions approval,
      PrintWriter out)
      throws IOException, InterruptedException {
    QuotaClient client = clients.apply(proxy);
    long serial = client.usage().map(QuotaClient.Usage::serial).orElse(0L);
    if (serial == 0 && proxy.view().rulesVersion() == RulesVersion.FIRST) {
      if (bytes.isEmpty()) {
        return true;
      } else if (!allUpgraded) {
        requireSupportEverywhere(patience);
      }
    }
    return approval.carryOut(
        folder, proxy, new StateQuotaCommand(client.change(serial, bytes)), out);
  }

  private void requireSupportEverywhere(Duration patience) throws InterruptedException {
    // The read before this call has brought the proxy to the current view.
    View view = proxy.view();
    String advice =
        " A replica of an older release would diverge. If all replicas are upgraded, give"
            + " --all-upgraded.";
    if (!view.learners().isEmpty()) {
      throw new CommandFailure("Learners cannot be asked whether they support quotas." + advice);
    }
    // A read is ordered, and so tells nothing, if a member is slow or not connected yet.
    long deadline = System.nanoTime() + patience.toNanos();
    while (!allMembersAnswer(view.size())) {
      if (System.nanoTime() - deadline >= 0) {
        throw new CommandFailure("Not every member confirmed that it supports quotas." + advice);
      }
      Thread.sleep(RETRY_MILLIS);
    }
  }

  private boolean allMembersAnswer(int members) {
    try {
      return clients.apply(new AllMembers(proxy, members)).usage().isPresent();
    } catch (InvocationTimeoutException e) {
      return false;
    }
  }

  /** Makes a read succeed only if it succeeds at every member, whatever each of them answers. */
  private record AllMembers(ServiceProxy proxy, int members) implements Invoker {
    /** The format byte and the status byte. */
    private static final int HEAD_BYTES = 2;

    @Override
    public CompletableFuture<byte[]> invokeUnorderedAsync(byte[] operation) {
      return proxy.invokeUnorderedAsync(
          operation,
          (one, other) -> Arrays.equals(one, 0, HEAD_BYTES, other, 0, HEAD_BYTES),
          replies -> {
            if (replies.get(0)[1] == Status.OK.ordinal() && replies.size() < members) {
              throw new IllegalStateException("more members have to answer");
            }
            return replies.get(0);
          });
    }

    @Override
    public byte[] invokeUnordered(byte[] operation) {
      try {
        return invokeUnorderedAsync(operation).join();
      } catch (CompletionException e) {
        throw e.getCause() instanceof RuntimeException cause ? cause : e;
      }
    }

    @Override
    public CompletableFuture<byte[]> invokeOrderedAsync(byte[] operation) {
      return proxy.invokeOrderedAsync(operation);
    }

    @Override
    public byte[] invokeOrdered(byte[] operation) {
      return proxy.invokeOrdered(operation);
    }
  }
}
