package dev.lockstep.fabric.node;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.lockstep.api.MessageContext;
import dev.lockstep.api.RequestVerifier;
import dev.lockstep.api.Service;
import dev.lockstep.api.Snapshot;
import dev.lockstep.fabric.RefusedException;
import dev.lockstep.fabric.RulesVersion;
import dev.lockstep.fabric.config.ChannelConfig;
import dev.lockstep.fabric.follow.NodeIdentity;
import dev.lockstep.fabric.node.Commands.Verdict;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.services.command.ByteReader;
import java.io.IOException;
import java.io.InputStream;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.hyperledger.fabric.protos.common.Block;
import org.hyperledger.fabric.protos.common.Status;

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
public final class OrderingService implements Service, RequestVerifier {
  /** More than what usually is on its way through the group. */
  private static final long CHECKED_BYTES = 64L << 20;

  /** Each takes a few megabytes of memory. */
  private static final int MOST_CHANNELS = 500;

  private final Map<String, ChannelState> channels = new TreeMap<>();

  /** The rules of each channel, for the threads that look at commands before they are ordered. */
  private final Map<String, RulesAtConfig> rules = new ConcurrentHashMap<>();

  private final CheckedEnvelopes checked = new CheckedEnvelopes(CHECKED_BYTES);
  private final Admission admission = new Admission(rules::get, checked);
  private final Listener listener;

  /** The channels that the group began with, sorted. */
  private final List<String> initialChannels;

  /** Blocks cut from the unverified state. A verified header confirms them by its hash chain. */
  private final HeldBlocks withheld = new HeldBlocks();

  private boolean verified = true;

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
  public record ChannelTip(
      String channel, org.hyperledger.fabric.protos.common.BlockHeader header) {}

  /**
   * With these channels, each from its genesis block on.
   *
   * @throws RefusedException if a genesis block is none, or has rules that cannot be followed
   */
  public OrderingService(Map<String, Block> genesis, Listener listener) throws RefusedException {
    this.listener = listener;
    for (Map.Entry<String, Block> each : genesis.entrySet()) {
      RulesAtConfig first = RulesAtConfig.ofBlock(each.getKey(), each.getValue());
      channels.put(
          each.getKey(),
          new ChannelState(each.getKey(), ByteString.EMPTY, each.getValue().getHeader(), 0, first));
      rules.put(each.getKey(), first);
    }
    initialChannels = List.copyOf(channels.keySet());
  }

  // ---- before the order ---------------------------------------------------------------------

  /**
   * Says which commands this node vouches for. Until then it vouches for no configuration. Neither
   * argument affects execution, so nodes may differ in them.
   *
   * @param newest the newest version of the rules that all nodes can execute
   * @param nodes the current nodes; called on any thread
   */
  public void admit(RulesVersion newest, Supplier<List<NodeIdentity>> nodes) {
    admission.configure(newest, nodes);
  }

  @Override
  public boolean isValid(UUID client, byte[] command) {
    return admission.isValid(client, command);
  }

  // ---- commands -----------------------------------------------------------------------------

  @Override
  public byte[] executeOrdered(byte[] command, MessageContext context) {
    cutOverdue(context.timestampMicros());
    try {
      Commands.Opened opened = Commands.open(command);
      ByteReader in = opened.in();
      RulesVersion version = opened.rules();
      switch (in.u8()) {
        case Commands.SUBMIT:
          return submit(Commands.readSubmissions(in), version, context);
        case Commands.HEIGHTS:
          return heights();
        case Commands.JOIN:
          return Commands.verdicts(List.of(join(Commands.readJoin(in), version, context)));
        case Commands.GENESIS:
          return version == RulesVersion.V1 ? new byte[0] : genesis(Commands.readGenesis(in));
        default:
          return new byte[0];
      }
    } catch (dev.lockstep.services.command.RefusedException e) {
      return new byte[0];
    }
  }

  @Override
  public byte[] executeUnordered(byte[] query, MessageContext context) {
    try {
      ByteReader in = Commands.open(query).in();
      switch (in.u8()) {
        case Commands.HEIGHTS:
          return heights();
        case Commands.GENESIS:
          return genesis(Commands.readGenesis(in));
        default:
          return new byte[0];
      }
    } catch (dev.lockstep.services.command.RefusedException e) {
      return new byte[0];
    }
  }

  private byte[] genesis(String id) {
    ChannelState channel = channels.get(id);
    return channel == null ? new byte[0] : channel.genesis.toByteArray();
  }

  private byte[] heights() {
    return Commands.heights(
        channels.values().stream()
            .map(
                channel ->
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
    for (byte[] each : submissions) {
      verdicts.add(submit(each, version, context));
    }
    return Commands.verdicts(verdicts);
  }

  private Verdict submit(byte[] bytes, RulesVersion version, MessageContext context) {
    Digest digest = Digest.hash(bytes);
    ParsedEnvelope known = checked.takeOrNull(digest);
    ParsedEnvelope envelope;
    try {
      envelope = known != null ? known : ParsedEnvelope.of(bytes);
    } catch (RefusedException e) {
      return Verdict.refused(Status.BAD_REQUEST, e.getMessage());
    }
    ChannelState channel = channels.get(envelope.channel());
    if (channel == null) {
      return Verdict.refused(Status.BAD_REQUEST, "channel does not exist");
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
      order(channel, envelope, context);
    }
    return verdict;
  }

  private static Instant time(MessageContext context) {
    return Instant.EPOCH.plus(context.timestampMicros(), ChronoUnit.MICROS);
  }

  /** An admin of the orderers of a channel that is there may add others. */
  private Verdict join(byte[] request, RulesVersion version, MessageContext context) {
    try {
      ParsedEnvelope envelope = ParsedEnvelope.of(request);
      ChannelState known = channels.get(envelope.channel());
      if (known == null) {
        return Verdict.refused(Status.BAD_REQUEST, "channel does not exist");
      }
      Verdict sender = known.rules.checkJoin(envelope, version, time(context));
      if (sender.status() != Status.SUCCESS) {
        return sender;
      }
      ByteString genesis = envelope.payload().getData();
      Block block = Block.parseFrom(genesis);
      String id = ChannelConfig.ofBlock(block, version).channelId();
      if (block.getHeader().getNumber() != 0) {
        return Verdict.refused(Status.BAD_REQUEST, "the block is no genesis block");
      }
      if (channels.containsKey(id) || channels.size() >= MOST_CHANNELS) {
        return Verdict.refused(
            Status.BAD_REQUEST,
            channels.containsKey(id)
                ? "channel " + id + " exists already"
                : "there are " + MOST_CHANNELS + " channels, and no more may be");
      }
      RulesAtConfig first = RulesAtConfig.ofBlock(id, block);
      channels.put(id, new ChannelState(id, genesis, block.getHeader(), 0, first));
      if (verified) {
        rules.put(id, first);
        listener.onJoined(id, genesis);
      }
      return Verdict.ORDERED;
    } catch (InvalidProtocolBufferException e) {
      return Verdict.refused(Status.BAD_REQUEST, "the request holds no block");
    } catch (RefusedException e) {
      return Verdict.refused(Status.BAD_REQUEST, e.getMessage());
    }
  }

  private void order(ChannelState channel, ParsedEnvelope envelope, MessageContext context) {
    boolean begins = channel.cutter.isEmpty();
    for (List<ByteString> batch :
        channel.cutter.add(
            new BatchCutter.Pending(envelope.bytes(), envelope.countedBytes()),
            channel.rules.batchLimits(),
            context.timestampMicros())) {
      report(channel.next(batch, false));
      begins = true;
    }
    if (verified && begins && !channel.cutter.isEmpty()) {
      listener.onWaiting(channel.id(), channel.rules.batchTimeoutMicros(), context.leader());
    }
  }

  /** A configuration is alone in its block, and what waits before it comes into one before it. */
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
    cut(channel);
    channel.window.add(envelope.digest());
    report(channel.next(List.of(envelope.bytes()), true));
    channel.rules = after;
    if (verified) {
      rules.put(channel.id(), after);
    }
    return Verdict.ORDERED;
  }

  /** The group's time alone decides which batches have waited long enough. */
  private void cutOverdue(long nowMicros) {
    for (ChannelState channel : channels.values()) {
      if (!channel.cutter.isEmpty()
          && nowMicros - channel.cutter.firstMicros() >= channel.rules.batchTimeoutMicros()) {
        cut(channel);
      }
    }
  }

  private void cut(ChannelState channel) {
    List<ByteString> batch = channel.cutter.cut();
    if (!batch.isEmpty()) {
      report(channel.next(batch, false));
    }
  }

  private void report(OrderedBlock block) {
    if (verified) {
      listener.onBlock(block);
      return;
    }
    if (block.isConfig()) {
      // No header covers a block's lastConfig, and the state has just overwritten the earlier
      // value.
      withheld.removeAll();
    }
    withheld.offer(block);
  }

  // ---- state --------------------------------------------------------------------------------

  @Override
  public Snapshot snapshot() {
    List<ChannelSnapshot> states = channels.values().stream().map(ChannelSnapshot::of).toList();
    return out -> {
      listener.awaitStored();
      ChannelSnapshot.write(states, out);
    };
  }

  private static List<String> idsFromTheBeginning(Collection<ChannelState> all) {
    return all.stream().filter(each -> each.genesis.isEmpty()).map(ChannelState::id).toList();
  }

  @Override
  public void restore(InputStream in) throws IOException {
    List<ChannelState> restored = ChannelSnapshot.read(in);
    List<String> first = idsFromTheBeginning(restored);
    if (!first.equals(initialChannels)) {
      throw new IOException(
          "the state began with the channels "
              + first
              + ", but this node has the genesis blocks of "
              + initialChannels);
    }
    channels.clear();
    restored.forEach(state -> channels.put(state.id(), state));
    if (verified) {
      reportState();
    }
  }

  @Override
  public void onUnverified() {
    verified = false;
    withheld.removeAll();
  }

  @Override
  public void onVerified() {
    verified = true;
    reportState();
  }

  /** Brings the request verifier and the listener up to date with a verified state. */
  private void reportState() {
    rules.keySet().retainAll(channels.keySet());
    for (ChannelState state : channels.values()) {
      rules.put(state.id(), state.rules);
      if (!state.genesis.isEmpty()) {
        listener.onJoined(state.id(), state.genesis);
      }
    }
    withheld.removeAll().forEach(listener::onBlock);
    listener.onRestored(
        channels.values().stream().map(state -> new ChannelTip(state.id(), state.newest)).toList());
    for (ChannelState state : channels.values()) {
      if (!state.cutter.isEmpty()) {
        listener.onWaiting(state.id(), state.rules.batchTimeoutMicros(), 0);
      }
    }
  }
}
