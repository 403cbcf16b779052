package dev.lockstep.fabric.node;

import com.google.protobuf.ByteString;
import dev.lockstep.api.Snapshot;
import dev.lockstep.fabric.OrderingRule;
import dev.lockstep.fabric.RefusedException;
import dev.lockstep.fabric.RestoreRule;
import dev.lockstep.fabric.RulesVersion;
import dev.lockstep.fabric.config.ChannelConfig;
import dev.lockstep.fabric.consortium.Consortium;
import dev.lockstep.fabric.consortium.Directory;
import dev.lockstep.fabric.consortium.Founders;
import dev.lockstep.fabric.consortium.Outcome;
import dev.lockstep.fabric.consortium.Proposal;
import dev.lockstep.fabric.consortium.SignedProposal;
import dev.lockstep.fabric.node.OrderingService.ChannelTip;
import dev.lockstep.protocol.view.View;
import java.io.IOException;
import java.io.InputStream;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.hyperledger.fabric.protos.common.Block;
import org.hyperledger.fabric.protos.common.BlockHeader;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The state of the {@link OrderingService}: its channels and its consortium. It tells the listener
 * of each change, but only while the state is verified. On the service's thread.
 */
@NullMarked
final class ChannelSet implements Consortium.Channels {
  /** Each takes a few megabytes of memory, also after its removal. */
  private static final int MAX_CHANNELS = 500;

  private final Map<String, ChannelState> channels = new TreeMap<>();

  /** The rules of each channel, for the threads that look at commands before they are ordered. */
  private final Map<String, RulesAtConfig> rules = new ConcurrentHashMap<>();

  /** The header of block 0 of each channel that the group began with, sorted. */
  private final Map<String, BlockHeader> initial = new TreeMap<>();

  /** Blocks cut from the unverified state. A verified header confirms them by its hash chain. */
  private final HeldBlocks withheld = new HeldBlocks();

  private final OrderingService.Listener listener;
  private final Consortium consortium;
  private boolean verified = true;
  private RestorePause pause = RestorePause.NONE;
  private volatile List<String> verifiedPaused = List.of();
  private volatile Directory verifiedDirectory = Directory.EMPTY;

  /** The version of this node's ticks, which decides when the listener should ask for one. */
  private volatile Supplier<RulesVersion> ticks = () -> RulesVersion.CURRENT;

  ChannelSet(Map<String, Block> genesis, Founders founders, OrderingService.Listener listener)
      throws RefusedException {
    this.listener = listener;
    consortium = new Consortium(founders, this);
    for (Map.Entry<String, Block> each : genesis.entrySet()) {
      String id = each.getKey();
      BlockHeader header = each.getValue().getHeader();
      RulesAtConfig first = RulesAtConfig.ofBlock(id, each.getValue());
      channels.put(id, new ChannelState(id, ByteString.EMPTY, header, 0, first));
      rules.put(id, first);
      initial.put(id, header);
    }
  }

  /** A channel's rules in the last verified state. For any thread. */
  @Nullable RulesAtConfig verifiedRules(String id) {
    return rules.get(id);
  }

  /** As of the last verified state. For any thread. */
  Directory verifiedDirectory() {
    return verifiedDirectory;
  }

  /** The configurations of the channels that are served, as of the last verified state. */
  List<ChannelConfig> verifiedConfigs() {
    Set<String> removed = verifiedDirectory.removed();
    return new TreeMap<>(rules)
        .values().stream()
            .map(RulesAtConfig::config)
            .filter(config -> !removed.contains(config.channelId()))
            .toList();
  }

  /** A channel, even if it was removed. */
  @Nullable ChannelState any(String id) {
    return channels.get(id);
  }

  @Nullable ChannelState served(String id) {
    return consortium.isRemoved(id) ? null : channels.get(id);
  }

  List<ChannelState> served() {
    return channels.values().stream().filter(each -> !consortium.isRemoved(each.id())).toList();
  }

  Consortium consortium() {
    return consortium;
  }

  // ---- blocks -------------------------------------------------------------------------------

  void tickBy(Supplier<RulesVersion> version) {
    ticks = version;
  }

  /** Adds a message to its channel's batch, and cuts the blocks that are full. */
  void order(ChannelState channel, BatchCutter.Pending message, long nowMicros, int leader) {
    boolean begins = channel.cutter.isEmpty();

    for (List<ByteString> batch :
        channel.cutter.add(message, channel.rules.batchLimits(), nowMicros)) {
      report(channel.next(batch, false));
      begins = true;
    }
    if (verified && begins && !channel.cutter.isEmpty()) {
      long passed = Math.abs(nowMicros - channel.cutter.firstMicros());
      listener.onWaiting(
          channel.id(), channel.rules.batchTimeoutMicros(ticks.get()) - passed, leader);
    }
  }

  /** A configuration is alone in its block, so the messages that wait go into one before it. */
  void configure(ChannelState channel, ByteString envelope, RulesAtConfig after) {
    cut(channel);
    report(channel.next(List.of(envelope), true));
    channel.rules = after;
    if (verified) {
      rules.put(channel.id(), after);
    }
    if (consortium.completeChange()) {
      reportDirectory();
    }
  }

  /** The group's time alone decides which batches have waited long enough. It may be set back. */
  void cutOverdue(long nowMicros, RulesVersion version) {
    channels.values().forEach(channel -> cutIfOverdue(channel, nowMicros, version));
  }

  /** Orders a command's messages. On a quiet BFT channel they get their block immediately. */
  void orderAll(Runnable submissions, long nowMicros) {
    List<ChannelState> paced =
        channels.values().stream()
            .filter(each -> each.cutter.isEmpty() && each.cutter.firstMicros() != 0)
            .toList();
    submissions.run();
    paced.forEach(channel -> cutIfOverdue(channel, nowMicros, OrderingRule.BATCH_INTERVAL.since()));
  }

  private void cutIfOverdue(ChannelState channel, long nowMicros, RulesVersion version) {
    if (!channel.cutter.isEmpty()
        && !pause.holds(channel.id())
        && Math.abs(nowMicros - channel.cutter.firstMicros())
            >= channel.rules.batchTimeoutMicros(version)) {
      cut(channel);
      if (OrderingRule.BATCH_INTERVAL.holdsUnder(version)
          && channel.rules.config().hasBatchInterval()) {
        channel.cutter.startTimer(nowMicros); // SmartBFT's interval runs from its last batch too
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

  // ---- the consortium -----------------------------------------------------------------------

  Outcome propose(SignedProposal proposal, RulesVersion version) {
    Directory before = consortium.directory();
    Outcome outcome = consortium.execute(proposal, version);
    if (!consortium.directory().equals(before)) {
      reportDirectory();
    }
    return outcome;
  }

  private void reportDirectory() {
    if (verified) {
      verifiedPaused = paused();
      verifiedDirectory = consortium.directory();
      listener.onPaused(verifiedPaused);
      listener.onDirectory(verifiedDirectory);
    }
  }

  @Override
  public Collection<String> ids() {
    return channels.keySet();
  }

  @Override
  public @Nullable ChannelConfig config(String id) {
    ChannelState channel = channels.get(id);
    return channel == null ? null : channel.rules.config();
  }

  @Override
  public boolean beganAfter(String id, BlockHeader tip) {
    BlockHeader first = initial.getOrDefault(id, consortium.takenOver(id));
    try {
      return tip.equals(first != null ? first : Block.parseFrom(known(id).genesis).getHeader());
    } catch (IOException e) {
      return false; // only in a forged state
    }
  }

  private ChannelState known(String id) {
    return Objects.requireNonNull(channels.get(id));
  }

  @Override
  public void requireRoom() throws RefusedException {
    if (channels.size() >= MAX_CHANNELS) {
      throw new RefusedException("there are " + MAX_CHANNELS + " channels, and no more may be");
    }
  }

  @Override
  public void add(String id, Proposal.AddChannel proposal, Block configBlock)
      throws RefusedException {
    ChannelState channel =
        new ChannelState(
            id,
            proposal.configBlock(),
            proposal.tip(),
            configBlock.getHeader().getNumber(),
            RulesAtConfig.ofBlock(id, configBlock));
    channels.put(id, channel);
    if (verified) {
      reportChannel(channel);
    }
  }

  @Override
  public void suspend(String id) {
    cut(known(id));
  }

  @Override
  public void resume(String id) {
    if (verified) {
      reportChannel(known(id));
      listener.onRestored(List.of(new ChannelTip(id, known(id).newest)));
    }
  }

  private void reportChannel(ChannelState state) {
    rules.put(state.id(), state.rules);
    BlockHeader takenOver = consortium.takenOver(state.id());
    if (takenOver != null) {
      listener.onTakenOver(state.id(), takenOver);
    } else if (!state.genesis.isEmpty()) {
      listener.onJoined(state.id(), state.genesis);
    }
  }

  // ---- restores -----------------------------------------------------------------------------

  /** Pauses all channels, once for this restore. */
  void onRestore(Restore restore) {
    if (restore.instance() > pause.restore()) {
      pause = new RestorePause(restore.instance(), List.copyOf(channels.keySet()));
      consortium.forgetResumptions();
      View view = restore.view();
      if (view != null && RestoreRule.NODES_FOLLOW_VIEW.holdsUnder(view.serviceVersion())) {
        consortium.follow(view);
      }
      reportDirectory();
    }
  }

  List<String> paused() {
    return pause.channels().stream().filter(id -> served(id) != null).toList();
  }

  /** As of the last verified state. For any thread. */
  List<String> verifiedPaused() {
    return verifiedPaused;
  }

  @Override
  public boolean wereRestored() {
    return pause.restore() > 0;
  }

  @Override
  public @Nullable BlockHeader pausedAt(String id) {
    ChannelState channel = pause.holds(id) ? served(id) : null;
    return channel == null ? null : channel.newest;
  }

  @Override
  public void continueAfter(String id, BlockHeader tip, Block configBlock) throws RefusedException {
    ChannelState channel = known(id);
    if (!tip.equals(channel.newest)) {
      channel.rules = RulesAtConfig.ofBlock(id, configBlock);
      channel.lastConfig = configBlock.getHeader().getNumber();
      channel.newest = tip;
      channel.cutter.cut(); // the messages that waited are in the first of the later blocks
      withheld.removeAll(); // an approved tip does not confirm them
    }
    pause = pause.without(id);
    resume(id);
    cut(channel);
  }

  // ---- checkpoints --------------------------------------------------------------------------

  Snapshot snapshot() {
    List<ChannelSnapshot> states = channels.values().stream().map(ChannelSnapshot::of).toList();
    Directory directory = consortium.directory();
    RestorePause paused = pause;
    return out -> {
      listener.awaitStored();
      ChannelSnapshot.write(states, directory, paused, out);
    };
  }

  void restore(InputStream in) throws IOException {
    ChannelSnapshot.State restored = ChannelSnapshot.read(in);
    List<String> first =
        restored.channels().stream()
            .filter(each -> each.genesis.isEmpty())
            .map(ChannelState::id)
            .toList();
    if (!first.equals(List.copyOf(initial.keySet()))) {
      throw new IOException(
          "the state began with the channels "
              + first
              + ", but this node has the genesis blocks of "
              + initial.keySet());
    }
    consortium.restore(restored.directory());
    pause = restored.pause();
    channels.clear();
    restored.channels().forEach(state -> channels.put(state.id(), state));
    if (verified) {
      reportState();
    }
  }

  boolean isVerified() {
    return verified;
  }

  void onUnverified() {
    verified = false;
    withheld.removeAll();
  }

  void onVerified() {
    verified = true;
    reportState();
  }

  /** Brings the request verifier and the listener up to date with a verified state. */
  private void reportState() {
    rules.keySet().retainAll(channels.keySet());
    List<ChannelState> served = served();
    served.forEach(state -> rules.put(state.id(), state.rules)); // a joining node is held to them
    reportDirectory();
    served.forEach(this::reportChannel);
    for (OrderedBlock block : withheld.removeAll()) {
      if (!consortium.isRemoved(block.channel())) {
        listener.onBlock(block);
      }
    }
    listener.onRestored(
        served.stream().map(state -> new ChannelTip(state.id(), state.newest)).toList());
    for (ChannelState state : served) {
      if (!state.cutter.isEmpty() && !pause.holds(state.id())) {
        listener.onWaiting(state.id(), state.rules.batchTimeoutMicros(ticks.get()), 0);
      }
    }
  }
}
