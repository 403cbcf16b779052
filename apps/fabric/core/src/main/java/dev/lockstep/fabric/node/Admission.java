package dev.lockstep.fabric.node;

import dev.lockstep.api.RequestVerifier;
import dev.lockstep.fabric.RefusedException;
import dev.lockstep.fabric.RulesVersion;
import dev.lockstep.fabric.broadcast.NodeRules;
import dev.lockstep.fabric.broadcast.OrdererRules;
import dev.lockstep.fabric.config.ConfigEnvelopes;
import dev.lockstep.fabric.config.ConfigUpdates;
import dev.lockstep.fabric.follow.NodeIdentity;
import dev.lockstep.fabric.msp.Identity;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.services.command.ByteReader;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides whether this node vouches for a command. A command is ordered only if a correct node
 * vouched for it. So a rule that is applied here holds once all correct nodes have it, and it
 * changes neither the replay of a log nor what nodes of different releases execute.
 *
 * <p>A command with one bad envelope is refused as a whole: no correct frontend sends it.
 * Thread-safe.
 */
@NullMarked
final class Admission implements RequestVerifier {
  private static final Logger LOG = LoggerFactory.getLogger(Admission.class);

  private final Function<String, @Nullable RulesAtConfig> channels;
  private final KnownEnvelopes known;
  private volatile Supplier<List<NodeIdentity>> nodes = List::of;

  /**
   * @param channels the rules of a channel in the last verified state
   * @param known receives the envelopes whose signatures are valid
   */
  Admission(Function<String, @Nullable RulesAtConfig> channels, KnownEnvelopes known) {
    this.channels = channels;
    this.known = known;
  }

  /** See {@link OrderingService#admit}. */
  void configure(Supplier<List<NodeIdentity>> nodes) {
    this.nodes = nodes;
  }

  @Override
  public boolean isValid(UUID client, byte[] command) {
    try {
      ByteReader in = Commands.open(command).in();
      return in.u8() != Commands.SUBMIT || admits(Commands.readSubmissions(in));
    } catch (RefusedException | dev.lockstep.services.command.RefusedException e) {
      LOG.debug("a command of client {} is not admitted: {}", client, e.getMessage());
      return false;
    }
  }

  private boolean admits(List<byte[]> submissions) throws RefusedException {
    List<ParsedEnvelope> envelopes = parse(submissions);
    for (ParsedEnvelope envelope : envelopes) {
      envelope.requireReadableByPeers();
    }
    if (!envelopes.parallelStream().allMatch(this::verify)) {
      return false;
    }
    for (ParsedEnvelope envelope : envelopes) {
      if (envelope.isConfig()) {
        checkConfig(envelope);
      }
    }
    return true;
  }

  /**
   * A configuration is executed only directly after its predecessor, so the check against that
   * predecessor is exact. A stale one is admitted, so that its frontend learns the new sequence.
   */
  private void checkConfig(ParsedEnvelope envelope) throws RefusedException {
    RulesAtConfig channel = channels.apply(envelope.channel());
    if (channel == null) {
      throw new RefusedException("channel " + envelope.channel() + " is not known yet");
    }
    if (!channel.isStale(envelope)) {
      ConfigUpdates.Proposal proposal =
          ConfigEnvelopes.check(channel.config(), envelope.envelope(), RulesVersion.CURRENT);
      OrdererRules.checkMaintenance(channel.config(), proposal);
      OrdererRules.checkConsenters(channel.config(), proposal.next());
      NodeRules.check(channel.config(), proposal.next(), nodes.get());
    }
  }

  /** Verifies in parallel the signatures of a command that came from the log or another node. */
  void verifyAhead(List<byte[]> submissions) {
    if (submissions.size() < 2 || known.isSigned(Digest.hash(submissions.get(0)))) {
      return;
    }
    try {
      parse(submissions).parallelStream().forEach(this::verify);
    } catch (RefusedException e) {
      LOG.debug("an ordered command is checked one envelope at a time: {}", e.getMessage());
    }
  }

  private static List<ParsedEnvelope> parse(List<byte[]> submissions) throws RefusedException {
    List<ParsedEnvelope> envelopes = new ArrayList<>(submissions.size());
    for (byte[] each : submissions) {
      envelopes.add(ParsedEnvelope.of(each));
    }
    return envelopes;
  }

  /** False if the creator is a member and did not sign. Execution judges all other creators. */
  private boolean verify(ParsedEnvelope envelope) {
    RulesAtConfig channel = channels.apply(envelope.channel());
    Identity member =
        channel == null ? null : channel.config().msps().memberOrNull(envelope.creator());
    if (member == null || known.isSigned(envelope.digest())) {
      return true;
    }
    if (!member.hasSigned(envelope.envelope())) {
      return false;
    }
    known.onSigned(envelope);
    return true;
  }
}
