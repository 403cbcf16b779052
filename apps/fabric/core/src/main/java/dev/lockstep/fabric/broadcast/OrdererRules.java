package dev.lockstep.fabric.broadcast;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.lockstep.fabric.RefusedException;
import dev.lockstep.fabric.config.ChannelConfig;
import dev.lockstep.fabric.config.ConfigUpdates;
import dev.lockstep.fabric.config.ConsensusKind;
import java.util.List;
import java.util.Set;
import org.hyperledger.fabric.protos.common.ConfigGroup;
import org.hyperledger.fabric.protos.common.ConfigPolicy;
import org.hyperledger.fabric.protos.common.ConfigUpdate;
import org.hyperledger.fabric.protos.common.ConfigUpdateEnvelope;
import org.hyperledger.fabric.protos.common.Consenter;
import org.hyperledger.fabric.protos.common.MSPPrincipal;
import org.hyperledger.fabric.protos.common.Payload;
import org.hyperledger.fabric.protos.common.Policy;
import org.hyperledger.fabric.protos.common.SignaturePolicy;
import org.hyperledger.fabric.protos.common.SignaturePolicyEnvelope;
import org.hyperledger.fabric.protos.orderer.ConsensusType;
import org.jspecify.annotations.NullMarked;

/** What Fabric's orderers demand of a configuration update beyond what peers check. */
@NullMarked
public final class OrdererRules {
  private static final String ORDERER = "Orderer";
  private static final String CONSENSUS_TYPE = "ConsensusType";
  private static final String BLOCK_VALIDATION = "BlockValidation";

  private OrdererRules() {}

  /**
   * Entering or leaving maintenance must be the only change of an update. The consensus type may
   * change from etcdraft to BFT, within maintenance. The texts are Fabric's.
   *
   * @throws RefusedException with the reason
   */
  public static void checkMaintenance(ChannelConfig current, ConfigUpdates.Proposal proposal)
      throws RefusedException {
    ChannelConfig next = proposal.next();
    try {
      ConsensusType before = consensusType(current);
      ConsensusType after = consensusType(next);
      if (after.getState() == ConsensusType.State.UNRECOGNIZED) {
        throw new RefusedException("ConsensusType.State " + after.getStateValue() + " is unknown");
      }
      if (before.getState() != after.getState()) {
        Payload payload = Payload.parseFrom(proposal.envelope().getLastUpdate().getPayload());
        ByteString update = ConfigUpdateEnvelope.parseFrom(payload.getData()).getConfigUpdate();
        requireOnlyConsensusType(ConfigUpdate.parseFrom(update).getWriteSet());
        if (!before.getMetadata().equals(after.getMetadata())) {
          throw new RefusedException(
              String.format(
                  "attempted to change ConsensusType.Metadata, but ConsensusType.State is changing from %s to %s",
                  before.getState(), after.getState()));
        }
      }
    } catch (InvalidProtocolBufferException e) {
      throw new RefusedException("the config update is malformed", e);
    }
    if (next.kind() != current.kind()) {
      checkMigration(current, next);
    }
  }

  private static void checkMigration(ChannelConfig current, ChannelConfig next)
      throws RefusedException {
    String attempt =
        "attempted to change consensus type from %s to %s, "
            .formatted(current.kind().typeName(), next.kind().typeName());
    if (!current.isInMaintenance() || !next.isInMaintenance()) {
      throw new RefusedException(
          attempt
              + "but %s config ConsensusType.State is not in maintenance mode"
                  .formatted(current.isInMaintenance() ? "next" : "current"));
    }
    if (next.kind() != ConsensusKind.BFT) {
      throw new RefusedException(attempt + "transition not supported");
    }
    if (!next.hasBatchInterval()) {
      throw new RefusedException("invalid BFT metadata configuration");
    }
  }

  private static void requireOnlyConsensusType(ConfigGroup written) throws RefusedException {
    if (written.getValuesCount() > 0) {
      throw new RefusedException("config update contains changes to values in group Channel");
    }
    if (written.getGroupsCount() > 1) {
      throw new RefusedException("config update contains changes to more than one group");
    }
    ConfigGroup orderer = written.getGroupsOrDefault(ORDERER, ConfigGroup.getDefaultInstance());
    if (orderer.getGroupsCount() > 0) {
      throw new RefusedException(
          "config update contains changes to groups within the Orderer group");
    }
    if (!orderer.getValuesMap().keySet().equals(Set.of(CONSENSUS_TYPE))) {
      throw new RefusedException(
          "config update contain more then just the ConsensusType value in the Orderer group");
    }
  }

  /**
   * On a BFT channel, BlockValidation must be a quorum of exactly the consenters. An update that
   * changes neither is not checked, so a channel that breaks the rule can still be administered.
   *
   * @throws RefusedException with the policy that is expected
   */
  public static void checkConsenters(ChannelConfig current, ChannelConfig next)
      throws RefusedException {
    List<Consenter> consenters = next.consenters();
    if (consenters.isEmpty()
        || consenters.equals(current.consenters()) && policy(next).equals(policy(current))) {
      return;
    }
    int quorum = (consenters.size() + (consenters.size() - 1) / 3 + 2) / 2;
    SignaturePolicyEnvelope.Builder expected = SignaturePolicyEnvelope.newBuilder();
    SignaturePolicy.NOutOf.Builder rule = SignaturePolicy.NOutOf.newBuilder().setN(quorum);
    for (int i = 0; i < consenters.size(); i++) {
      rule.addRulesBuilder().setSignedBy(i);
      expected
          .addIdentitiesBuilder()
          .setPrincipalClassification(MSPPrincipal.Classification.IDENTITY)
          .setPrincipal(next.consenterIdentityOrNull(consenters.get(i).getId()));
    }
    expected.getRuleBuilder().setNOutOf(rule);
    if (policy(next).getType() != Policy.PolicyType.SIGNATURE_VALUE
        || !isSame(expected.build(), policy(next).getValue())) {
      throw new RefusedException(
          String.format(
              "block validation policy should be a signature policy: %d out of the identities of the %d consenters, in their order",
              quorum, consenters.size()));
    }
  }

  private static boolean isSame(SignaturePolicyEnvelope expected, ByteString actual) {
    try {
      return expected.equals(SignaturePolicyEnvelope.parseFrom(actual));
    } catch (InvalidProtocolBufferException e) {
      return false;
    }
  }

  private static Policy policy(ChannelConfig config) {
    return orderer(config)
        .getPoliciesOrDefault(BLOCK_VALIDATION, ConfigPolicy.getDefaultInstance())
        .getPolicy();
  }

  private static ConsensusType consensusType(ChannelConfig config)
      throws InvalidProtocolBufferException {
    return ConsensusType.parseFrom(orderer(config).getValuesOrThrow(CONSENSUS_TYPE).getValue());
  }

  private static ConfigGroup orderer(ChannelConfig config) {
    return config.config().getChannelGroup().getGroupsOrThrow(ORDERER);
  }
}
