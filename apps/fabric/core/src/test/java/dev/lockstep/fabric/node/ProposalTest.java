package dev.lockstep.fabric.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.lockstep.crypto.ReplicaSigner;
import dev.lockstep.fabric.RulesVersion;
import dev.lockstep.fabric.Samples;
import dev.lockstep.fabric.block.BlockHeaders;
import dev.lockstep.fabric.block.Blocks;
import dev.lockstep.fabric.consortium.Directory.Role;
import dev.lockstep.fabric.consortium.Outcome.Kind;
import dev.lockstep.fabric.consortium.Proposal;
import dev.lockstep.fabric.consortium.SignedProposal;
import dev.lockstep.fabric.load.Envelopes;
import dev.lockstep.protocol.bytes.Digest;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.hyperledger.fabric.protos.common.Block;
import org.hyperledger.fabric.protos.common.BlockHeader;
import org.hyperledger.fabric.protos.common.ConfigEnvelope;
import org.hyperledger.fabric.protos.common.Envelope;
import org.hyperledger.fabric.protos.common.ImplicitMetaPolicy;
import org.hyperledger.fabric.protos.common.Payload;
import org.hyperledger.fabric.protos.common.Status;
import org.junit.jupiter.api.Test;

/** How the ordering service executes the proposals of its nodes. */
class ProposalTest extends ProposingNodes {
  ProposalTest() throws Exception {}

  @Test
  void aQuorumAddsAChannelAndTheLastOperatorSucceedsOnce() throws Exception {
    register();
    assertThat(propose(add(genesis), 0, 0, 0, 1)).containsOnly(Kind.PENDING);
    assertThat(propose(2, add(organizations.genesis("one", List.of(3, 2, 1, 0)))).text())
        .contains("approved by the nodes [2]");
    assertThat(message().info()).isEqualTo("channel does not exist");
    restart();
    assertThat(propose(add(genesis), 3, 2, 2, 0))
        .containsExactly(Kind.DONE, Kind.DONE, Kind.EXISTS, Kind.EXISTS);
    assertThat(told).containsOnlyOnce("joined one");
    assertThat(message().status()).isEqualTo(Status.SUCCESS);
    assertThat(directory().approvals()).isEmpty();
  }

  @Test
  void theChannelsAdminsPolicyCanDemandMoreThanAQuorumButNotLess() throws Exception {
    register();
    Proposal all = add(organizations.genesis("all", FOUNDERS, ImplicitMetaPolicy.Rule.ALL));
    List<Kind> afterFour = List.of(Kind.PENDING, Kind.PENDING, Kind.PENDING, Kind.DONE);
    assertThat(propose(all, 0, 1, 2, 3)).isEqualTo(afterFour);
    assertThat(propose(new Proposal.RemoveChannel("all"), 3, 2, 1, 0)).isEqualTo(afterFour);
    Proposal any = add(organizations.genesis("any", FOUNDERS, ImplicitMetaPolicy.Rule.ANY));
    assertThat(propose(any, 0, 1, 2)).containsExactly(Kind.PENDING, Kind.PENDING, Kind.DONE);
  }

  @Test
  void aChannelThatTheNodesCannotSignForIsRefused() throws Exception {
    register();
    assertThat(propose(0, add(Samples.genesis("bft10"))).text()).contains("BlockValidation");
    Block damaged = genesis.toBuilder().setHeader(Samples.genesis("bft10").getHeader()).build();
    assertThat(propose(0, add(damaged)).text()).contains("data hash");
  }

  @Test
  void operatorsCannotProposeAGenesisBlockThatPeersRefuse() throws Exception {
    assertThat(GenesisBlock.of(genesis.toByteString()).proposal()).isEqualTo(add(genesis));
    Envelope envelope = Envelope.parseFrom(genesis.getData().getData(0));
    Payload payload = Payload.parseFrom(envelope.getPayload());
    ConfigEnvelope.Builder config = ConfigEnvelope.parseFrom(payload.getData()).toBuilder();
    config.getConfigBuilder().getChannelGroupBuilder().removeGroups("Application");
    ByteString changed =
        payload.toBuilder().setData(config.build().toByteString()).build().toByteString();
    List<ByteString> data =
        List.of(envelope.toBuilder().setPayload(changed).build().toByteString());
    Block block = Blocks.assemble(BlockHeaders.next(0, ByteString.EMPTY, data), data, 0, List.of());
    assertThatThrownBy(() -> GenesisBlock.of(block.toByteString()))
        .hasMessageContaining("no Application group");
  }

  @Test
  void forgedAndReplayedProposalsHaveNoEffect() throws Exception {
    found();
    Proposal remove = new Proposal.RemoveChannel("one");
    SignedProposal own = signed(0, remove);
    assertThat(submit(own).kind()).isEqualTo(Kind.PENDING);
    assertThat(propose(0, add(genesis)).text()).contains("withdrawn");
    byte[] before = snapshot();
    told.clear();

    assertThat(submit(own).kind()).isEqualTo(Kind.STALE);
    long serial = signed(1, remove).serial();
    ReplicaSigner zero = new ReplicaSigner(KEYS.get(0));
    assertThat(submit(SignedProposal.of(CLUSTER, 1, serial, remove, zero)).text())
        .contains("not signed");
    assertThat(submit(SignedProposal.of(Digest.ZERO, 0, own.serial() + 2, remove, zero)).text())
        .contains("not signed");
    assertThat(propose(4, remove).text()).contains("does not belong");
    assertThat(snapshot()).isEqualTo(before);
    assertThat(told).isEmpty();
    // The record of node 1, with which node 0 would count for two organizations.
    assertThat(propose(0, new Proposal.Register(directory().nodes().get(1).record())).text())
        .contains("not signed with the key of its certificate");
  }

  @Test
  void commandsOfTheFirstRulesLeaveTheirSnapshotFormat() throws Exception {
    byte[] empty = snapshot();
    byte[] wrapped =
        Commands.propose(
            signed(0, new Proposal.Register(record(0, organizations.orderer(0)))), rules);
    assertThat(execute(Arrays.copyOfRange(wrapped, 5, wrapped.length))).isEmpty();
    assertThat(execute(new byte[] {Commands.DIRECTORY})).isEmpty();
    int version = 2 + "lockstep/fabric-ordering".length();
    assertThat(snapshot()).isEqualTo(empty);
    assertThat(empty[version]).isEqualTo((byte) 2);
    execute(wrapped);
    assertThat(snapshot()[version]).isEqualTo((byte) 3);
  }

  @Test
  void damagedProposalsGetAnAnswerAndLeaveAStateThatRestores() throws Exception {
    found();
    Random random = new Random(1);
    List<Proposal> valid =
        List.of(
            joining(0),
            new Proposal.Register(record(0, organizations.orderer(0))),
            new Proposal.RemoveChannel("one"));
    for (int i = 0; i < 150; i++) {
      byte[] bytes = valid.get(i % valid.size()).encode();
      bytes[random.nextInt(i % 2 == 0 ? Math.min(bytes.length, 130) : bytes.length)] =
          (byte) random.nextInt();
      Proposal damaged;
      try {
        damaged = Proposal.decode(bytes, true, true);
      } catch (dev.lockstep.services.command.RefusedException e) {
        continue;
      }
      assertThat(propose(0, damaged).kind()).isNotEqualTo(Kind.STALE);
    }
    restart();
    assertThat(roles()).containsOnly(Role.MEMBER);
  }

  @Test
  void aRemovedChannelLosesNothingAndContinuesItsChainWhenAddedAgain() throws Exception {
    found();
    message();
    assertThat(propose(new Proposal.RemoveChannel("one"), 0, 1, 2, 3, 3))
        .containsExactly(Kind.PENDING, Kind.PENDING, Kind.DONE, Kind.DONE, Kind.NOT_FOUND);
    assertThat(blocks).hasSize(1);
    assertThat(message().info()).isEqualTo("channel does not exist");
    told.clear();
    restart();
    assertThat(told).doesNotContain("joined one");
    assertThat(Commands.readHeights(execute(Commands.heights()))).isEmpty();
    assertThat(propose(0, add(organizations.genesis("one", List.of(3, 2, 1, 0)))).text())
        .contains("another chain");
    propose(add(genesis), 0, 1, 2);
    assertThat(told).contains("joined one");
    makeConsenters(List.of(3, 2, 1, 0));
    assertThat(blocks.get(1).header().getPreviousHash())
        .isEqualTo(BlockHeaders.hash(blocks.get(0).header()));
  }

  @Test
  void aReplacementWaitsForTheNewNodeAndForTheChannelsConsenters() throws Exception {
    found();
    assertThat(propose(joining(0), 1, 2, 3)).containsExactly(Kind.PENDING, Kind.PENDING, Kind.DONE);
    assertThat(propose(4, new Proposal.RemoveChannel("one")).text()).contains("still joining");
    assertThat(propose(1, new Proposal.ChangeNodes(null, 2)).text()).contains("in progress");
    propose(4, new Proposal.Ready());
    restart();
    assertThat(roles())
        .containsExactly(Role.LEAVING, Role.MEMBER, Role.MEMBER, Role.MEMBER, Role.READY);
    assertThat(Commands.readObstacles(execute(Commands.obstacles(rules))))
        .containsEntry("one", "node 4 is not one of its consenters");
    makeConsenters(List.of(0, 1, 2, 3, 4));
    assertThat(Commands.readObstacles(execute(Commands.obstacles(rules))).get("one"))
        .contains("not among the remaining");
    told.clear();
    makeConsenters(List.of(1, 2, 3, 4));
    assertThat(told).containsExactly("directory");
    assertThat(roles())
        .containsExactly(Role.RETIRED, Role.MEMBER, Role.MEMBER, Role.MEMBER, Role.MEMBER);
    assertThat(propose(0, new Proposal.RemoveChannel("one")).text()).contains("does not belong");
    assertThat(propose(4, joining(1)).text()).contains("needs a new id");
    assertThat(propose(4, new Proposal.ChangeNodes(null, 1)).text()).contains("not 3");
  }

  @Test
  void aNodeThatHasNotCaughtUpGetsNoVoteAndItsAdditionCanBeCancelled() throws Exception {
    found();
    propose(joining(Proposal.NOBODY), 0, 1, 2);
    makeConsenters(List.of(0, 1, 2, 3, 4));
    assertThat(roles().get(4)).isEqualTo(Role.JOINING);
    assertThat(propose(new Proposal.CancelChange(), 0, 1, 2))
        .containsExactly(Kind.PENDING, Kind.PENDING, Kind.DONE);
    assertThat(roles().get(4)).isEqualTo(Role.RETIRED);
    assertThat(propose(4, new Proposal.Ready()).kind()).isEqualTo(Kind.REFUSED);
  }

  @Test
  void aChangeIsNotCancelledWhileAChannelNeedsTheNewNode() throws Exception {
    found();
    propose(joining(0), 0, 1, 2);

    makeConsenters(List.of(1, 4));

    assertThat(propose(0, new Proposal.CancelChange()).text())
        .contains("channel one needs the new node");
    assertThat(roles().get(4)).isEqualTo(Role.JOINING);
  }

  private Commands.Verdict joinAsAdmin(Block block) throws Exception {
    Envelope request = new Envelopes(organizations.admin(0), "any").join(block.toByteString());
    return Commands.readVerdicts(execute(Commands.join(request.toByteString())), 1).get(0);
  }

  @Test
  void oneAdminAddsAChannelOnlyIfItsOrganizationRunsAQuorum() throws Exception {
    register();
    propose(add(organizations.genesis("any", FOUNDERS, ImplicitMetaPolicy.Rule.ANY)), 0, 1, 2);
    Block own = organizations.genesis("own", List.of(0));

    assertThat(joinAsAdmin(own).info()).contains("does not run a quorum");

    propose(1, new Proposal.Register(record(1, organizations.orderer(0))));
    propose(2, new Proposal.Register(record(2, organizations.orderer(0))));
    assertThat(joinAsAdmin(organizations.genesis("other", List.of(4))).info())
        .contains("BlockValidation");
    assertThat(joinAsAdmin(own).status()).isEqualTo(Status.SUCCESS);
  }

  @Test
  void theNodesOfAServiceWithoutManagersAreFixed() throws Exception {
    service = service(false);
    found();
    assertThat(propose(0, joining(0)).text()).contains("fixed nodes");
  }

  @Test
  void aRecordedChainIsContinuedWhicheverOrdererItWasCopiedFrom() throws Exception {
    for (int id : FOUNDERS) {
      propose(id, new Proposal.Register(record(id, Samples.orderer(id + 1))));
    }
    BlockHeader tip = Samples.block("blocks/bft10/0030.pb").getHeader();
    assertThat(
            propose(0, Proposal.AddChannel.takeOver(Samples.block("blocks/bft10/0031.pb"), tip))
                .text())
        .contains("not part of the chain");
    tip = Samples.block("blocks/bft10/0028.pb").getHeader();
    propose(Proposal.AddChannel.takeOver(Samples.block("blocks/bft10/0028.pb"), tip), 0, 1);
    propose(Proposal.AddChannel.takeOver(Samples.block("blocks/bft10-node2/0028.pb"), tip), 2);
    told.clear();
    restart();
    assertThat(told).contains("took over bft10 after 28").doesNotContain("joined bft10");
    for (int i = 0; i < 20; i++) { // block 28 raised the batch size from 10
      broadcast(new Envelopes(Samples.user("User1", 1), "bft10").message(i, 10));
    }
    assertThat(blocks).hasSize(1);
    assertThat(blocks.get(0).number()).isEqualTo(29);
    assertThat(blocks.get(0).lastConfig()).isEqualTo(28);
    assertThat(blocks.get(0).header().getPreviousHash()).isEqualTo(BlockHeaders.hash(tip));
  }

  @Test
  void anUnverifiedStateReportsNothing() throws Exception {
    register();
    service.onUnverified();
    told.clear();
    propose(add(genesis), 0, 1, 2);
    assertThat(told).isEmpty();
    service.onVerified();
    assertThat(told).containsExactly("directory", "joined one");
  }

  @Test
  void anUpdateThatACancellationOvertookIsRefused() throws Exception {
    found();
    propose(joining(0), 0, 1, 2);
    propose(new Proposal.CancelChange(), 0, 1, 2);
    rules = RulesVersion.V3;
    assertThat(updateConsenters(List.of(1, 4)).info()).contains("cancelled");
    assertThat(blocks).isEmpty();
    rules = RulesVersion.V2;
    assertThat(updateConsenters(List.of(1, 4)).info())
        .as("a stored log replays as before")
        .isEmpty();
  }

  @Test
  void aBftChannelCutsByItsOwnIntervalFromVersion4() throws Exception {
    found();
    message();
    instance += 49_000; // microseconds; the interval is 50 ms, and BatchTimeout 500 ms
    execute(Commands.tick(RulesVersion.V4));
    instance += 1_000;
    execute(Commands.withRules(RulesVersion.V3, Commands.tick()));
    assertThat(blocks).isEmpty();
    execute(Commands.tick(RulesVersion.V4));
    assertThat(blocks).hasSize(1);

    restart();
    instance += 50_000;
    message();
    assertThat(blocks).as("the interval runs from the last block").hasSize(2);
    instance += 30_000;
    message();
    restart();
    assertThat(blocks).hasSize(2);
    instance += 20_000;
    execute(Commands.tick(RulesVersion.V4));
    assertThat(blocks).hasSize(3);
  }
}
