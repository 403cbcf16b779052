package dev.lockstep.fabric.node;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.lockstep.api.Invoker;
import dev.lockstep.crypto.ReplicaCredentials;
import dev.lockstep.crypto.ReplicaSigner;
import dev.lockstep.fabric.OrderingRule;
import dev.lockstep.fabric.RulesVersion;
import dev.lockstep.fabric.consortium.Directory;
import dev.lockstep.fabric.consortium.Outcome;
import dev.lockstep.fabric.consortium.Proposal;
import dev.lockstep.fabric.consortium.SignedProposal;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.services.command.RefusedException;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.hyperledger.fabric.protos.common.Envelope;
import org.jspecify.annotations.NullMarked;

/**
 * Blocking calls that read the consortium's state and submit proposals. Each throws an {@link
 * IOException} with one sentence if the group gives no usable answer. Thread-safe.
 *
 * @param cluster the cluster's digest
 * @param rules the version in force
 */
@NullMarked
public record ConsortiumClient(Invoker group, Digest cluster, Supplier<RulesVersion> rules) {
  private static final int ATTEMPTS = 5;
  private static final int REGISTRATION_POLLS = 50;
  private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

  @FunctionalInterface
  private interface Decoder<T> {
    T decode(byte[] reply) throws RefusedException;
  }

  /** Empty while the rules have no consortium. */
  public Directory directory() throws IOException {
    if (!holds(OrderingRule.CONSORTIUM)) {
      return Directory.EMPTY;
    }
    return await(group.invokeUnorderedAsync(Commands.directory(rules.get())), Directory::decode);
  }

  /** The channels that are served. */
  public List<Commands.ChannelHeight> heights() throws IOException {
    return await(
        group.invokeUnorderedAsync(Commands.withRules(rules.get(), Commands.heights())),
        Commands::readHeights);
  }

  /** The configuration block with which a channel was added; empty for an initial one. */
  public byte[] genesis(String channel) throws IOException {
    return await(
        group.invokeUnorderedAsync(Commands.genesis(channel, rules.get())), reply -> reply);
  }

  /** For each channel that keeps a change of nodes from completing, the reason. */
  public Map<String, String> obstacles() throws IOException {
    return await(
        group.invokeUnorderedAsync(Commands.obstacles(rules.get())), Commands::readObstacles);
  }

  /**
   * The channels that a restore has paused. Ordered, because the pause begins with the first
   * command.
   */
  public List<String> paused() throws IOException {
    return await(
        group.invokeOrderedAsync(Commands.paused(rules.get())),
        reply -> new String(reply, UTF_8).lines().toList());
  }

  /** Whether {@link #paused} names a channel. Does not block. */
  public CompletableFuture<Boolean> isAnyPaused() {
    if (!holds(OrderingRule.CONSORTIUM)) {
      return CompletableFuture.completedFuture(false);
    }
    return group
        .invokeOrderedAsync(Commands.paused(rules.get()))
        .thenApply(names -> names.length > 0);
  }

  /** Submits one admin's request to add a channel. */
  public Commands.Verdict join(Envelope request) throws IOException {
    awaitRegistrations();
    byte[] command = Commands.join(request.toByteString());
    return await(
        group.invokeOrderedAsync(Commands.withRules(rules.get(), command)),
        reply -> Commands.readVerdicts(reply, 1).get(0));
  }

  /** Signs a proposal as a node, and has it executed. */
  public Outcome propose(int node, ReplicaCredentials credentials, Proposal proposal)
      throws IOException {
    if (!holds(OrderingRule.CONSORTIUM)) {
      throw new IOException(
          "the service's ordering rules have no approvals; see 'lockstep upgrade'");
    }
    if (proposal instanceof Proposal.AddChannel) {
      awaitRegistrations();
    }
    for (int attempt = 1; ; attempt++) {
      Directory.Node known = directory().nodes().get(node);
      long serial = known == null ? 1 : known.serial() + 1;
      SignedProposal signed =
          SignedProposal.of(cluster, node, serial, proposal, new ReplicaSigner(credentials));
      Outcome outcome =
          await(group.invokeOrderedAsync(Commands.propose(signed, rules.get())), Outcome::decode);
      if (outcome.kind() != Outcome.Kind.STALE || attempt == ATTEMPTS) {
        return outcome;
      }
    }
  }

  /** Whether the rules in force have it. */
  boolean holds(OrderingRule rule) {
    return rule.holdsUnder(rules.get());
  }

  /**
   * A channel needs the organisations of all nodes, which register soon after their first start.
   */
  private void awaitRegistrations() throws IOException {
    for (int poll = 0; holds(OrderingRule.NO_OUTSIDERS) && poll < REGISTRATION_POLLS; poll++) {
      List<Directory.Node> nodes = directory().present();
      if (!nodes.isEmpty() && nodes.stream().allMatch(node -> node.record() != null)) {
        return;
      }
      LockSupport.parkNanos(POLL_NANOS);
    }
  }

  private static <T> T await(CompletableFuture<byte[]> call, Decoder<T> decoder)
      throws IOException {
    try {
      return decoder.decode(call.get());
    } catch (ExecutionException e) {
      Throwable cause = e.getCause() == null ? e : e.getCause();
      throw new IOException("the nodes did not answer: " + cause.getMessage(), e);
    } catch (RefusedException e) {
      throw new IOException("the nodes' answer is malformed; do all run this release?", e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted while waiting for the nodes");
    }
  }
}
