package dev.lockstep.simulator.machine;

import dev.lockstep.network.contact.ContactFrame;
import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.bytes.DecodeException;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.crypto.Signer;
import dev.lockstep.protocol.crypto.Verifier;
import dev.lockstep.protocol.message.ClientId;
import dev.lockstep.protocol.message.Manifest;
import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.port.Checkpoint;
import dev.lockstep.protocol.replica.checkpoint.CheckpointHead;
import dev.lockstep.protocol.view.CertifiedView;
import dev.lockstep.protocol.view.QuorumSystem;
import dev.lockstep.protocol.view.View;
import dev.lockstep.simulator.adversary.Adversary;
import dev.lockstep.simulator.adversary.AdversaryContext;
import dev.lockstep.simulator.adversary.Conspiracy;
import dev.lockstep.simulator.plan.RunConfig;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Consumer;

/**
 * A Byzantine replica: one correct core, or two twins, whose outputs and inputs go through
 * adversaries. Several behaviours take turns.
 */
final class ByzantineHost implements SimReplica, CoreOutput, AdversaryContext {
  private final World world;
  private final SimNetwork network;
  private final Conspiracy conspiracy;
  private final int self;
  private final List<Adversary> behaviours;
  private final SplittableRandom random;
  private final long turn;
  private final Signer signer;
  private final ReplicaNode[] cores;

  /** Where the core stands; what adversaries go by. */
  private View view;

  private List<Integer> others;
  private QuorumSystem quorums;

  ByzantineHost(
      World world,
      SimNetwork network,
      Conspiracy conspiracy,
      int self,
      List<Adversary> behaviours,
      SplittableRandom random) {
    this.world = world;
    this.network = network;
    this.conspiracy = conspiracy;
    this.self = self;
    this.behaviours = behaviours;
    this.random = random;
    turn = world.config().timing().requestTimeout() * (4 + random.nextInt(8));
    signer = world.crypto().replicaSigner(self);
    use(world.config().view());
    boolean twins = behaviours.stream().anyMatch(Adversary::wantsTwin);
    cores = new ReplicaNode[twins ? 2 : 1];
    for (int twin = 0; twin < cores.length; twin++) {
      cores[twin] = new ReplicaNode(world, network, self, twin, this);
    }
  }

  private void use(View current) {
    view = current;
    quorums = new QuorumSystem(view, world.rules().quorum());
    others =
        view.members().stream().map(View.Member::replica).filter(each -> each != self).toList();
  }

  ReplicaNode core(int twin) {
    return cores[twin];
  }

  /** Whoever joins is trusted with the proofs of the views so far, also if it lies. */
  void setUp(List<CertifiedView> views) {
    for (ReplicaNode core : cores) {
      core.setUp(views);
    }
    if (!views.isEmpty()) {
      leakRemoved(views.get(views.size() - 1).view());
    }
  }

  private void leakRemoved(View newest) {
    conspiracy.pastView = world.config().view();
    for (View.Member founder : conspiracy.pastView.members()) {
      int id = founder.replica();
      if (newest.anyOrNull(id) == null) {
        conspiracy.removedSigners.computeIfAbsent(id, world.crypto()::replicaSigner);
      }
    }
  }

  void start() {
    for (Adversary behaviour : behaviours) {
      if (cores.length > 1) {
        behaviour.twinStarted();
      }
      behaviour.start(this);
    }
    for (ReplicaNode core : cores) {
      core.start();
    }
  }

  private Adversary active() {
    return behaviours.size() == 1
        ? behaviours.get(0)
        : behaviours.get((int) (world.now() / turn % behaviours.size()));
  }

  void onTimer() {
    active().onTimer(this);
  }

  void overhear(int from, ClientId client, Message.Reply reply) {
    active().onOverhear(this, from, client, reply);
  }

  // ---- between the network and the cores

  @Override
  public void receive(int from, Message.ReplicaMessage message) {
    conspiracy.learn(message);
    Adversary adversary = active();
    if (!adversary.onReceive(this, from, message)) {
      return;
    }
    for (int twin = 0; twin < cores.length; twin++) {
      if (cores[twin].isRunning()
          && (cores.length == 1 || adversary.twinHears(this, twin, from, message))) {
        cores[twin].process().receive(from, message);
      }
    }
  }

  @Override
  public void receiveFromClient(ClientId client, Message.FromClient message) {
    if (message instanceof Message.ClientRequest request) {
      conspiracy.learn(request.request());
      if (!active().onClientRequest(this, request)) {
        return;
      }
    }
    for (ReplicaNode core : cores) {
      if (core.isRunning()) {
        core.process().receiveFromClient(client, message);
      }
    }
  }

  @Override
  public void receiveForContacts(int from, ContactFrame frameOrNull) {
    if (cores[0].isRunning()) {
      cores[0].process().receiveForContacts(from, frameOrNull);
    }
  }

  @Override
  public void serverSends(int to, ContactFrame frame) {
    active().onFrame(this, to, frame, this::sendFrame);
  }

  private void sendFrame(long delay, int to, ContactFrame frame) {
    if (delay == 0) {
      network.send(self, to, frame);
    } else {
      world.schedule(world.now() + delay, () -> network.send(self, to, frame));
    }
  }

  @Override
  public void reconnected(int peer) {
    for (ReplicaNode core : cores) {
      if (core.isRunning()) {
        core.process().reconnected(peer);
      }
    }
  }

  @Override
  public void coreSends(int twin, int to, Message.ReplicaMessage message) {
    conspiracy.learn(message);
    Adversary adversary = active();
    Message.ReplicaMessage sent = clinging(twin, message);
    if (sent == null || (cores.length > 1 && !adversary.twinHears(this, twin, to, message))) {
      return;
    }
    adversary.onSend(this, to, sent);
  }

  /**
   * A Byzantine leader does not ask for its own replacement, whatever its core thinks of the lack
   * of progress that its lies cause: that would make most attacks harmless. Returns null for
   * nothing.
   */
  private Message.ReplicaMessage clinging(int twin, Message.ReplicaMessage message) {
    long regency = cores[twin].regency();
    if (view().leader(regency) != self) {
      return message;
    }
    if (message instanceof Message.Stop stop && stop.regency() == regency + 1) {
      return null;
    }
    if (message instanceof Message.Status status && status.nextRegency() == regency + 1) {
      return new Message.Status(
          status.view(),
          status.regency(),
          status.regency(),
          status.synced(),
          status.lastDelivered(),
          status.learnUntil());
    }
    return message;
  }

  @Override
  public void coreReplies(ClientId client, Message.ToClient message) {
    active().onReply(this, client, message);
  }

  @Override
  public byte[] coreAnswers(byte[] frame) {
    return ForgedFrames.of(frame, view.codecLimits(), random);
  }

  void close() {
    for (ReplicaNode core : cores) {
      core.close();
    }
  }

  // ---- what an adversary can see of its own checkpoints

  @Override
  public Manifest manifestOrNull(long instance) {
    Checkpoint stored = cores[0].machine().disk().checkpoint(instance);
    try {
      return stored == null ? null : CheckpointHead.manifest(stored, pieceBytes());
    } catch (DecodeException e) {
      throw new IllegalStateException("a checkpoint that the core itself made", e);
    }
  }

  @Override
  public Bytes pieceOrNull(long instance, int piece) {
    Manifest manifest = manifestOrNull(instance);
    if (manifest == null || piece < 0 || piece >= manifest.size()) {
      return null;
    }
    DataFolder disk = cores[0].machine().disk();
    int states = manifest.statePieces().size();
    return piece < states
        ? CheckpointHead.piece(disk.checkpoint(instance).head(), manifest, piece, pieceBytes())
        : disk.piece(instance, piece - states);
  }

  @Override
  public int pieceBytes() {
    return world.config().checkpointing().pieceBytes();
  }

  // ---- what an adversary can do

  @Override
  public int self() {
    return self;
  }

  @Override
  public View view() {
    View now = cores[0].view();
    if (now.id() != view.id()) {
      use(now);
    }
    return view;
  }

  @Override
  public QuorumSystem quorums() {
    view();
    return quorums;
  }

  @Override
  public Digest cluster() {
    return RunConfig.CLUSTER;
  }

  @Override
  public long nowMicros() {
    return world.now();
  }

  @Override
  public SplittableRandom random() {
    return random;
  }

  @Override
  public Signer signer() {
    return signer;
  }

  @Override
  public Verifier verifier() {
    return world.crypto();
  }

  @Override
  public List<Integer> conspirators() {
    return world.byzantine();
  }

  @Override
  public Conspiracy conspiracy() {
    return conspiracy;
  }

  @Override
  public long regency() {
    return cores[0].regency();
  }

  @Override
  public long lastDelivered() {
    return cores[0].lastDelivered();
  }

  @Override
  public void send(int to, Message.ReplicaMessage message) {
    if (to == self) {
      return;
    }
    world.traceMessage("->", self, to, message);
    network.send(self, to, message);
  }

  @Override
  public void sendLater(long delayMicros, int to, Message.ReplicaMessage message) {
    world.schedule(world.now() + Math.max(0, delayMicros), () -> send(to, message));
  }

  @Override
  public void reply(ClientId client, Message.ToClient message) {
    network.send(self, world.endpoint(client), message);
  }

  @Override
  public List<Integer> others() {
    view();
    return others;
  }

  @Override
  public void tellCore(int from, Message.ReplicaMessage message) {
    withCore(core -> core.receive(from, message));
  }

  @Override
  public void tellCore(Message.ClientRequest request) {
    withCore(core -> core.receiveFromClient(request.request().client(), request));
  }

  /** In an event of its own, because the core may be in the middle of one. */
  private void withCore(Consumer<ReplicaProcess> event) {
    world.schedule(
        world.now(),
        () -> {
          if (cores[0].isRunning()) {
            event.accept(cores[0].process());
          }
        });
  }
}
