package dev.lockstep.fabric.frontend;

import com.google.protobuf.ByteString;
import dev.lockstep.fabric.RefusedException;
import dev.lockstep.fabric.RulesVersion;
import dev.lockstep.fabric.Samples;
import dev.lockstep.fabric.follow.ChainFollower;
import dev.lockstep.fabric.follow.NodeIdentity;
import dev.lockstep.fabric.follow.NodeSource;
import dev.lockstep.fabric.ledger.Ledger;
import dev.lockstep.fabric.ledger.StoredBlock;
import dev.lockstep.fabric.load.Envelopes;
import dev.lockstep.fabric.msp.SigningIdentity;
import dev.lockstep.fabric.node.Commands;
import dev.lockstep.fabric.node.Commands.Verdict;
import dev.lockstep.fabric.node.KnownEnvelopes;
import dev.lockstep.fabric.verify.ChainVerifier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.hyperledger.fabric.protos.common.Block;
import org.hyperledger.fabric.protos.common.Envelope;
import org.hyperledger.fabric.protos.common.Status;

/**
 * A whole ordering service in one thread, on virtual time, drawn from a seed: four nodes, of which
 * one lies about blocks in every way it can, three frontends, clients that send what was not
 * answered through another frontend, and a faulty frontend that has the group order rubbish. Nodes
 * and frontends are the real ones; the group is an order of commands, since that it is one is shown
 * elsewhere. Nodes and frontends crash, take up the state of others, or start with nothing.
 *
 * <p>The checker sees chains and answers only: all chains are the same, have no gap, and verify as
 * a peer verifies them; nothing is in them twice; what was answered SUCCESS is in them.
 */
final class SimulatedOrdering {
  private static final int NODES = 4;
  private static final int QUORUM = 3;
  private static final int FRONTENDS = 3;
  private static final long LATEST_END = 120 * SimulatedWorld.SECOND;
  private static final long CLIENT_WAIT = 2 * SimulatedWorld.SECOND;

  /** Made once: signatures are never the same twice, and runs of a seed should be. */
  private static final List<ByteString> MESSAGES = messages();

  private static List<ByteString> messages() {
    Envelopes make = new Envelopes(Samples.user("User1", 1), SimulatedWorld.CHANNEL);
    List<ByteString> all = new ArrayList<>();
    for (int i = 0; i < 250; i++) {
      all.add(make.message(i, i % 120 == 7 ? 700_000 : 20).toByteString());
    }
    return all;
  }

  private final long seed;
  private final Path folder;
  private final SimulatedWorld world;
  private final SimulatedGroup group;
  private final List<SimulatedNode> nodes = new ArrayList<>();
  private final List<FrontendHost> frontends = new ArrayList<>();
  private final Set<ByteString> acknowledged = new HashSet<>();
  private final int liar;
  private int unanswered;
  private int folders;

  /** A run of this seed, with a folder for the chains. */
  SimulatedOrdering(long seed, Path folder) throws IOException {
    this.seed = seed;
    this.folder = folder;
    world = new SimulatedWorld(seed);
    group = new SimulatedGroup(world);
    liar = world.random.nextInt(NODES);
    for (int id = 0; id < NODES; id++) {
      nodes.add(new SimulatedNode(id, id == liar, nodes, world, group));
    }
    for (int id = 0; id < FRONTENDS; id++) {
      frontends.add(new FrontendHost(id));
    }
  }

  /** The nodes ask for overdue batches, and a faulty frontend has rubbish ordered. */
  private void disturb() {
    if (world.random.nextInt(4) > 0) {
      group.order(Commands.tick(), new CompletableFuture<>());
    } else if (!world.isHealed()) {
      List<ByteString> some = new ArrayList<>();
      for (int i = world.random.nextInt(3); i >= 0; i--) {
        some.add(Samples.REFUSED.get(world.random.nextInt(Samples.REFUSED.size())));
      }
      some.add(MESSAGES.get(world.random.nextInt(MESSAGES.size())));
      group.order(Samples.submit(some), new CompletableFuture<>());
    }
    world.time.after(world.random.nextInt(200_000), this::disturb);
  }

  // ---- frontends ----------------------------------------------------------------------------

  private final class FrontendHost {
    private final int id;
    private Path data;
    private FrontendChannel channel;
    private ChainFollower follower;
    private Orders orders;
    private boolean runs;

    FrontendHost(int id) throws IOException {
      this.id = id;
      data = folder.resolve("chain-" + folders++);
      start();
      world.time.after(SimulatedWorld.SECOND, this::mishap);
    }

    private void start() throws IOException {
      byte[] genesis =
          Files.readAllBytes(Samples.path("genesis/" + SimulatedWorld.CHANNEL + ".block"));
      channel =
          new FrontendChannel(
              Ledger.open(SimulatedWorld.CHANNEL, data, genesis), -1, () -> {}, List::of);
      List<NodeSource> sources = new ArrayList<>();
      List<NodeIdentity> identities = new ArrayList<>();
      for (int i = 0; i < NODES; i++) {
        sources.add(new SimulatedSource(nodes.get(i), world, MESSAGES));
        identities.add(NodeIdentity.of(i, Samples.orderer(i + 1)));
      }
      follower =
          new ChainFollower(
              SimulatedWorld.CHANNEL,
              sources,
              identities,
              QUORUM,
              channel,
              world.time,
              reason -> {
                throw SimulatedWorld.broken("frontend " + id + ": " + reason, null);
              });
      SigningIdentity signer = Samples.orderer(1 + id);
      orders =
          new Orders(
              any -> channel,
              any -> false,
              new SignatureChecks(world.time),
              new Submitter(group.client(), 12 << 20, () -> RulesVersion.CURRENT),
              signer,
              () -> identities,
              new KnownEnvelopes(false));
      runs = true;
      world.note("frontend " + id + " starts at " + channel.next());
    }

    private void mishap() {
      try {
        if (runs && !world.isHealed() && world.random.nextInt(6) == 0) {
          runs = false;
          follower.close();
          channel.ledger().close();
          if (world.random.nextBoolean()) {
            data = folder.resolve("chain-" + folders++);
          }
          world.note("frontend " + id + " dies");
        } else if (!runs) {
          start();
        }
      } catch (IOException e) {
        throw SimulatedWorld.broken("frontend " + id, e);
      }
      world.time.after(1 + world.random.nextInt((int) SimulatedWorld.SECOND), this::mishap);
    }
  }

  /** Sends an envelope through frontends until it is answered, and sometimes through all. */
  private void send(ByteString envelope, boolean update) {
    boolean[] answered = new boolean[1];
    FrontendHost first = frontends.get(world.random.nextInt(FRONTENDS));
    boolean everywhere = world.random.nextInt(5) == 0;
    for (FrontendHost each : frontends) {
      if (each.runs && (each == first || everywhere)) {
        each.orders
            .take(envelope)
            .thenAccept(verdict -> {
              if (each.runs) {
                onAnswer(envelope, update, verdict, answered);
              }
            });
      }
    }
    world.time.after(
        CLIENT_WAIT,
        () -> {
          if (!answered[0]) {
            send(envelope, update);
          }
        });
  }

  private void onAnswer(ByteString envelope, boolean update, Verdict verdict, boolean[] answered) {
    if (verdict.status() == Status.SERVICE_UNAVAILABLE) {
      return;
    }
    if (!update && verdict.status() != Status.SUCCESS) {
      throw SimulatedWorld.broken("a good envelope was refused: " + verdict, null);
    }
    if (!answered[0]) {
      answered[0] = true;
      unanswered--;
    }
    if (!update) {
      acknowledged.add(envelope);
    }
  }

  // ---- the run ------------------------------------------------------------------------------

  /**
   * Runs it to its end.
   *
   * @return what happened, the same for the same seed
   * @throws AssertionError if something is wrong
   */
  List<String> run() throws IOException {
    for (ByteString message : MESSAGES) {
      unanswered++;
      world.time.after(
          world.random.nextInt((int) SimulatedWorld.HEAL_AT), () -> send(message, false));
    }
    for (Envelope update : Samples.UPDATES) {
      unanswered++;
      world.time.after(
          world.random.nextInt((int) SimulatedWorld.HEAL_AT),
          () -> send(update.toByteString(), true));
    }
    world.time.after(0, this::disturb);
    while (!isOver()) {
      if (world.time.nowMicros() > LATEST_END) {
        throw SimulatedWorld.broken(
            "seed "
                + seed
                + ": it does not come to an end; "
                + unanswered
                + " unanswered, heights "
                + frontends.stream().map(each -> each.channel.next()).toList(),
            null);
      }
      world.time.step();
    }
    check();
    for (FrontendHost each : frontends) {
      each.channel.ledger().close();
    }
    return world.trace;
  }

  /** All is answered, and all chains have everything that was ordered. */
  private boolean isOver() {
    if (!world.isHealed() || unanswered > 0) {
      return false;
    }
    long height = nodes.get(0).chain().size();
    return nodes.stream().allMatch(each -> each.runs() && each.chain().size() == height)
        && frontends.stream().allMatch(each -> each.runs && each.channel.next() == height)
        && acknowledged.size() == MESSAGES.size()
        && nodes.stream().allMatch(each -> each.position() > group.size() - 3)
        && messagesIn(nodes.get(0).chain()) == MESSAGES.size();
  }

  private static long messagesIn(List<Block> chain) {
    return chain.stream()
        .skip(1)
        .filter(block -> SimulatedNode.lastConfig(block) != block.getHeader().getNumber())
        .mapToLong(block -> block.getData().getDataCount())
        .sum();
  }

  private void check() throws IOException {
    List<Block> chain = nodes.get((liar + 1) % NODES).chain();
    for (FrontendHost frontend : frontends) {
      try {
        ChainVerifier verifier = new ChainVerifier(chain.get(0));
        for (int number = 1; number < chain.size(); number++) {
          StoredBlock stored = frontend.channel.ledger().block(number);
          Block block = Block.parseFrom(stored.bytes());
          if (!block.getHeader().equals(chain.get(number).getHeader())) {
            throw SimulatedWorld.broken(
                "frontend " + frontend.id + " has another block " + number, null);
          }
          var violations = verifier.append(block);
          if (!violations.isEmpty()) {
            throw SimulatedWorld.broken("block " + number + " is " + violations, null);
          }
        }
      } catch (RefusedException e) {
        throw SimulatedWorld.broken("the genesis block", e);
      }
    }
    Map<ByteString, Integer> count = new HashMap<>();
    for (Block block : chain.subList(1, chain.size())) {
      block.getData().getDataList().forEach(each -> count.merge(each, 1, Integer::sum));
      world.note(
          "block " + block.getHeader().getNumber() + " of " + block.getData().getDataCount());
    }
    if (count.values().stream().anyMatch(times -> times > 1)) {
      throw SimulatedWorld.broken("an envelope is there twice", null);
    }
    if (!count.keySet().containsAll(acknowledged)) {
      throw SimulatedWorld.broken("an envelope was answered SUCCESS and is not there", null);
    }
    if (Samples.REFUSED.stream().anyMatch(count::containsKey)) {
      throw SimulatedWorld.broken("rubbish was ordered", null);
    }
  }
}
