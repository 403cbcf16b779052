package dev.lockstep.fabric.node;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.lockstep.api.DiskReserve;
import dev.lockstep.api.MessageContext;
import dev.lockstep.api.RequestVerifier;
import dev.lockstep.api.Service;
import dev.lockstep.api.ServiceCondition;
import dev.lockstep.api.ServiceHealth;
import dev.lockstep.api.Snapshot;
import dev.lockstep.api.VersionedService;
import dev.lockstep.fabric.OrderingRule;
import dev.lockstep.fabric.RefusedException;
import dev.lockstep.fabric.RestoreRule;
import dev.lockstep.fabric.RulesVersion;
import dev.lockstep.fabric.config.ChannelConfig;
import dev.lockstep.fabric.consortium.ChannelFit;
import dev.lockstep.fabric.consortium.Directory;
import dev.lockstep.fabric.consortium.Founders;
import dev.lockstep.fabric.consortium.Outsiders;
import dev.lockstep.fabric.consortium.Proposal;
import dev.lockstep.fabric.consortium.SignedProposal;
import dev.lockstep.fabric.follow.NodeIdentity;
import dev.lockstep.fabric.node.Commands.Verdict;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.services.command.ByteReader;
import java.io.IOException;
import java.io.InputStream;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.hyperledger.fabric.protos.common.Block;
import org.hyperledger.fabric.protos.common.BlockHeader;
import org.hyperledger.fabric.protos.common.Status;
import org.hyperledger.fabric.protos.msp.SerializedIdentity;

/**
 * The replicated ordering service: envelopes go in, blocks come out, the same on all nodes. Its
 * state is, for each channel, the header of the newest block, the configuration, the messages that
 * wait for their block, and the digests of those that were ordered lately. Time is the group's.
 *
 * <p>Nothing that a frontend says is believed: form, size, channel, signature and policy of each
 * envelope are checked here again, and so is each configuration.
 *
 * <p>While the state is {@linkplain #onUnverified unverified}, the listener is told nothing and the
 * request verifier keeps the last verified rules.
 */
public final class OrderingService
    implements Service, RequestVerifier, VersionedService, ServiceHealth, DiskReserve {
  /** The newest version of the service; see {@link RestoreRule}. */
  public static final int VERSION = 3;

  private static final String PAUSED =
      " is paused after a restore, until its operators run 'lockstep fabric resume'";

  private final ChannelSet channels;
  private final KnownEnvelopes envelopes = new KnownEnvelopes(true);
  private final Admission admission;
  private final List<Restore> restores;

  /** Takes what the service decides, from verified states only. On the service's thread. */
  public interface Listener {
    /**
     * The next block of its channel. After a restart, blocks of before come again. A state transfer
     * skips blocks.
     */
    void onBlock(OrderedBlock block);

    /**
     * The first message of a batch was ordered.
     *
     * @param dueMicros how long the batch may wait
     */
    default void onWaiting(String channel, long dueMicros, int leader) {}

    /**
     * A channel was added. After a restart, and with a state that was taken up, it comes again.
     *
     * @param genesis its block 0
     */
    default void onJoined(String channel, ByteString genesis) {}

    /** As {@link #onJoined}, for a chain that another ordering service made up to this header. */
    default void onTakenOver(String channel, BlockHeader tip) {}

    /** The consortium's state may have changed. */
    default void onDirectory(Directory directory) {}

    /** All channels that are paused now. */
    default void onPaused(List<String> channels) {}

    /** The state was replaced by that of others, or of a checkpoint. */
    default void onRestored(List<ChannelTip> tips) {}

    /**
     * Returns when all blocks that came so far can be lost no more: the state that follows from
     * them is about to be written to a checkpoint, and then they cannot be made again. On a
     * checkpoint's thread. Must not wait for skipped blocks: an unverified state is verified by
     * writing checkpoints of it, and its blocks are reported only afterwards.
     *
     * @throws IOException if they cannot be stored
     */
    default void awaitStored() throws IOException {}
  }

  /** The newest block of a channel. */
  public record ChannelTip(String channel, BlockHeader header) {}

  /** With no nodes that could make proposals. */
  public OrderingService(Map<String, Block> genesis, Listener listener) throws RefusedException {
    this(genesis, Founders.NOBODY, listener);
  }

  /**
   * With these channels, each from its genesis block on.
   *
   * @throws RefusedException if a genesis block is none, or has rules that cannot be followed
   */
  public OrderingService(Map<String, Block> genesis, Founders founders, Listener listener)
      throws RefusedException {
    this(genesis, founders, List.of(), listener);
  }

  /** The same for a group that was restored. */
  OrderingService(
      Map<String, Block> genesis, Founders founders, List<Restore> restores, Listener listener)
      throws RefusedException {
    this.restores = restores;
    channels = new ChannelSet(genesis, founders, listener);
    admission = new Admission(channels::verifiedRules, envelopes);
  }

  /** Acknowledged messages still get their block, and operators their status. */
  @Override
  public boolean mayUseReserve(byte[] command) {
    return Arrays.stream(RulesVersion.values())
        .flatMap(rules -> Stream.of(Commands.tick(rules), Commands.paused(rules)))
        .anyMatch(each -> Arrays.equals(command, each));
  }

  @Override
  public int version() {
    return VERSION;
  }

  @Override
  public List<ServiceCondition> conditions(Group group) {
    return Conditions.of(channels, group.members());
  }

  /** Whether every channel has the node's organisation, in the last verified state. Any thread. */
  boolean isKnownToAll(Directory.Node node) {
    return channels.verifiedConfigs().stream().allMatch(config -> Outsiders.isKnown(config, node));
  }

  /** For the frontend in this process. */
  KnownEnvelopes knownEnvelopes() {
    return envelopes;
  }

  /** A channel's configuration in the last verified state. For any thread. */
  ChannelConfig configOrNull(String channel) {
    RulesAtConfig rules = channels.verifiedRules(channel);
    return rules == null ? null : rules.config();
  }

  // ---- before the order ---------------------------------------------------------------------

  /**
   * Names the current nodes, without which this node vouches for no configuration. They do not
   * affect execution, so nodes may differ in them.
   *
   * @param nodes called on any thread
   */
  public void admit(Supplier<List<NodeIdentity>> nodes) {
    admission.configure(nodes);
  }

  /** Names the version of this node's ticks, by which the listener learns when a batch is due. */
  void tickBy(Supplier<RulesVersion> rules) {
    channels.tickBy(rules);
  }

  @Override
  public boolean isValid(UUID client, byte[] command) {
    return admission.isValid(client, command);
  }

  // ---- commands -----------------------------------------------------------------------------

  @Override
  public byte[] executeOrdered(byte[] command, MessageContext context) {
    if (RestoreRule.PAUSE.holdsUnder(context.serviceVersion())) {
      restores.stream()
          .filter(each -> each.instance() < context.instance())
          .forEach(channels::onRestore);
    }
    channels.cutOverdue(context.timestampMicros(), RulesVersion.V1);
    try {
      Commands.Opened opened = Commands.open(command);
      ByteReader in = opened.in();
      RulesVersion version = opened.rules();
      int operation = in.u8();
      if (OrderingRule.BATCH_INTERVAL.holdsUnder(version)) {
        channels.cutOverdue(context.timestampMicros(), version);
      }
      switch (operation) {
        case Commands.SUBMIT:
          return submit(Commands.readSubmissions(in), version, context);
        case Commands.HEIGHTS:
          return heights();
        case Commands.JOIN:
          return Commands.verdicts(List.of(join(Commands.readJoin(in), version, context)));
        case Commands.PROPOSE:
          return OrderingRule.CONSORTIUM.holdsUnder(version)
              ? channels.propose(SignedProposal.read(in), version).encode()
              : new byte[0];
        default:
          return OrderingRule.CONSORTIUM.holdsUnder(version) ? read(operation, in) : new byte[0];
      }
    } catch (dev.lockstep.services.command.RefusedException e) {
      return new byte[0];
    }
  }

  @Override
  public byte[] executeUnordered(byte[] query, MessageContext context) {
    try {
      ByteReader in = Commands.open(query).in();
      return read(in.u8(), in);
    } catch (dev.lockstep.services.command.RefusedException e) {
      return new byte[0];
    }
  }

  private byte[] read(int operation, ByteReader in)
      throws dev.lockstep.services.command.RefusedException {
    switch (operation) {
      case Commands.HEIGHTS:
        return heights();
      case Commands.GENESIS:
        ChannelState channel = channels.any(Commands.readGenesis(in));
        return channel == null ? new byte[0] : channel.genesis.toByteArray();
      case Commands.DIRECTORY:
        return channels.consortium().directory().encode();
      case Commands.PAUSED:
        return String.join("\n", channels.paused()).getBytes(UTF_8);
      case Commands.OBSTACLES:
        return Commands.obstacles(channels.consortium().obstacles());
      default:
        return new byte[0];
    }
  }

  private byte[] heights() {
    return Commands.heights(
        channels.served().stream()
            .map(channel ->
                new Commands.ChannelHeight(
                    channel.id(),
                    channel.height(),
                    channel.rules.sequence(),
                    channel.cutter.size()))
            .toList());
  }

  private byte[] submit(List<byte[]> submissions, RulesVersion version, MessageContext context) {
    admission.verifyAhead(submissions);
    List<Verdict> verdicts = new ArrayList<>(submissions.size());
    channels.orderAll(
        () -> submissions.forEach(each -> verdicts.add(submit(each, version, context))),
        context.timestampMicros());
    return Commands.verdicts(verdicts);
  }

  private Verdict submit(byte[] bytes, RulesVersion version, MessageContext context) {
    Digest digest = Digest.hash(bytes);
    ParsedEnvelope known = envelopes.checked.takeOrNull(digest);
    ParsedEnvelope envelope;
    try {
      envelope = known != null ? known : ParsedEnvelope.of(bytes);
    } catch (RefusedException e) {
      return Verdict.refused(Status.BAD_REQUEST, e.getMessage());
    }
    ChannelState channel = channels.served(envelope.channel());
    if (channel == null) {
      return Verdict.refused(Status.BAD_REQUEST, "channel does not exist");
    }
    if (channels.pausedAt(channel.id()) != null) {
      return Verdict.refused(Status.SERVICE_UNAVAILABLE, "the channel" + PAUSED);
    }
    if (channel.window.contains(digest)) {
      return Verdict.ORDERED;
    }
    Instant now = time(context);
    if (envelope.isConfig()) {
      return submitConfig(channel, envelope, version, now);
    }
    Verdict verdict = channel.rules.checkMessage(envelope, known != null, version, now);
    if (verdict.status() == Status.SUCCESS) {
      channel.window.add(digest);
      channels.order(
          channel,
          new BatchCutter.Pending(envelope.bytes(), envelope.countedBytes()),
          context.timestampMicros(),
          context.leader());
      if (channels.isVerified()) {
        envelopes.onOrdered(digest);
      }
    }
    return verdict;
  }

  private static Instant time(MessageContext context) {
    return Instant.EPOCH.plus(context.timestampMicros(), ChronoUnit.MICROS);
  }

  /**
   * An admin of the orderers of an existing channel may add others, if the consortium allows it.
   */
  private Verdict join(byte[] request, RulesVersion version, MessageContext context) {
    try {
      ParsedEnvelope envelope = ParsedEnvelope.of(request);
      ChannelState known = channels.served(envelope.channel());
      if (known == null) {
        return Verdict.refused(Status.BAD_REQUEST, "channel does not exist");
      }
      Verdict sender = known.rules.checkJoin(envelope, version, time(context));
      if (sender.status() != Status.SUCCESS) {
        return sender;
      }
      ByteString genesis = envelope.payload().getData();
      Block block = Block.parseFrom(genesis);
      ChannelConfig config = ChannelConfig.ofBlock(block, version);
      String id = config.channelId();
      if (block.getHeader().getNumber() != 0) {
        return Verdict.refused(Status.BAD_REQUEST, "the block is no genesis block");
      }
      if (channels.any(id) != null) {
        return Verdict.refused(Status.BAD_REQUEST, "channel " + id + " exists already");
      }
      String refusal =
          channels
              .consortium()
              .refusalOfAdmin(
                  SerializedIdentity.parseFrom(envelope.creator()).getMspid(), config, version);
      if (refusal != null) {
        return Verdict.refused(Status.FORBIDDEN, refusal);
      }
      channels.requireRoom();
      channels.add(id, new Proposal.AddChannel(genesis, block.getHeader()), block);
      return Verdict.ORDERED;
    } catch (InvalidProtocolBufferException e) {
      return Verdict.refused(Status.BAD_REQUEST, "the request holds no block");
    } catch (RefusedException e) {
      return Verdict.refused(Status.BAD_REQUEST, e.getMessage());
    }
  }

  private Verdict submitConfig(
      ChannelState channel, ParsedEnvelope envelope, RulesVersion version, Instant now) {
    RulesAtConfig after;
    try {
      if (channel.rules.isStale(envelope)) {
        return new Verdict(
            Status.BAD_REQUEST,
            "the configuration has changed meanwhile, to sequence " + channel.rules.sequence(),
            channel.rules.sequence());
      }
      after = channel.rules.checkConfig(envelope, version, now);
    } catch (RefusedException e) {
      return Verdict.refused(Status.BAD_REQUEST, e.getMessage());
    }
    Directory directory = channels.consortium().directory();
    String outsider =
        OrderingRule.NO_OUTSIDERS.holdsUnder(version)
            ? Outsiders.refusalOfUpdate(channel.rules.config(), after.config(), directory)
            : null;
    if (outsider != null) {
      return Verdict.refused(Status.BAD_REQUEST, outsider);
    }
    if (OrderingRule.NO_RETIRED_SIGNERS.holdsUnder(version)
        && ChannelFit.needsRetired(after.config(), directory)) {
      return Verdict.refused(
          Status.BAD_REQUEST,
          "the BlockValidation policy needs a node that has left, or whose addition was cancelled");
    }
    channel.window.add(envelope.digest());
    channels.configure(channel, envelope.bytes(), after);
    return Verdict.ORDERED;
  }

  // ---- state --------------------------------------------------------------------------------

  @Override
  public Snapshot snapshot() {
    return channels.snapshot();
  }

  @Override
  public void restore(InputStream in) throws IOException {
    channels.restore(in);
  }

  @Override
  public void onUnverified() {
    channels.onUnverified();
  }

  @Override
  public void onVerified() {
    channels.onVerified();
  }
}
