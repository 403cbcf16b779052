package dev.lockstep.fabric.frontend;

import com.google.protobuf.ByteString;
import dev.lockstep.api.MessageContext;
import dev.lockstep.api.Snapshot;
import dev.lockstep.fabric.RefusedException;
import dev.lockstep.fabric.Samples;
import dev.lockstep.fabric.block.BlockSigner;
import dev.lockstep.fabric.block.Blocks;
import dev.lockstep.fabric.node.OrderedBlock;
import dev.lockstep.fabric.node.OrderingService;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.hyperledger.fabric.protos.common.Block;
import org.hyperledger.fabric.protos.common.BlockHeader;

/**
 * A node: the real {@link OrderingService}, with its signed blocks on a disk that survives. It
 * crashes, starts from its last checkpoint, or takes up the state of another.
 */
final class SimulatedNode {
  private final SimulatedWorld world;
  private final SimulatedGroup group;
  private final int id;
  private final boolean lies;
  private final List<SimulatedNode> all;
  private final BlockSigner signer;

  /** Its chain on disk, each block with its own signature. */
  private final List<Block> chain = new ArrayList<>();

  private OrderingService service;
  private int position;
  private byte[] checkpoint;
  private int checkpointPosition;
  private boolean runs = true;

  /**
   * @param lies about the replies of the group, and about its blocks
   * @param all nodes, which may be added later
   */
  SimulatedNode(
      int id, boolean lies, List<SimulatedNode> all, SimulatedWorld world, SimulatedGroup group) {
    this.id = id;
    this.lies = lies;
    this.all = all;
    this.world = world;
    this.group = group;
    signer = BlockSigner.withCertificate(Samples.orderer(id + 1));
    chain.add(Samples.genesis(SimulatedWorld.CHANNEL));
    service = service();
    world.time.after(0, this::work);
  }

  int id() {
    return id;
  }

  boolean lies() {
    return lies;
  }

  boolean runs() {
    return runs;
  }

  List<Block> chain() {
    return chain;
  }

  /** How many commands it has executed. */
  int position() {
    return position;
  }

  /** This block's header and number of the last configuration, signed by it. */
  Block signed(BlockHeader header, List<ByteString> data, long lastConfig) {
    return Blocks.assemble(
        header, data, lastConfig, List.of(signer.sign(header, Blocks.signedValue(lastConfig))));
  }

  /** Number of the last configuration as of a block, itself included. */
  static long lastConfig(Block block) {
    return block.getHeader().getNumber() == 0 ? 0 : Blocks.lastConfigNumber(block);
  }

  private OrderingService service() {
    try {
      return new OrderingService(
          Map.of(SimulatedWorld.CHANNEL, Samples.genesis(SimulatedWorld.CHANNEL)), this::onBlock);
    } catch (RefusedException e) {
      throw SimulatedWorld.broken("the genesis block", e);
    }
  }

  private void onBlock(OrderedBlock block) {
    if (block.number() > chain.size()) {
      throw SimulatedWorld.broken("node " + id + " has a gap before block " + block.number(), null);
    }
    if (block.number() < chain.size()) {
      if (!chain.get((int) block.number()).getHeader().equals(block.header())) {
        throw SimulatedWorld.broken("node " + id + " orders another block " + block.number(), null);
      }
      return;
    }
    chain.add(signed(block.header(), block.data(), block.lastConfig()));
  }

  private void work() {
    if (runs) {
      for (int i = world.random.nextInt(4); i >= 0 && position < group.size(); i--) {
        execute();
      }
      if (!world.isHealed()) {
        mishap();
      }
    }
    world.time.after(1 + world.random.nextInt(20_000), this::work);
  }

  private void execute() {
    SimulatedGroup.Ordered next = group.get(position);
    byte[] answer =
        service.executeOrdered(
            next.command(),
            new MessageContext(
                new MessageContext.BatchContext(position + 1, 0, 0, next.micros(), 0),
                new UUID(1, 2),
                1,
                position + 1,
                0));
    position++;
    if (!lies) {
      world.time.after(world.random.nextInt(5_000), () -> next.reply().complete(answer));
    }
  }

  private void mishap() {
    switch (world.random.nextInt(120)) {
      case 0 -> {
        runs = false;
        world.note("node " + id + " dies");
        world.time.after(world.random.nextInt((int) (3 * SimulatedWorld.SECOND)), this::start);
      }
      case 1, 2 -> takeCheckpoint();
      case 3 -> takeUp(all.get(world.random.nextInt(all.size())));
      default -> {
        // it goes on
      }
    }
  }

  private void takeCheckpoint() {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    try (Snapshot snapshot = service.snapshot()) {
      snapshot.writeTo(out);
    } catch (IOException e) {
      throw SimulatedWorld.broken("a checkpoint", e);
    }
    checkpoint = out.toByteArray();
    checkpointPosition = position;
  }

  private void start() {
    service = service();
    position = 0;
    if (checkpoint != null) {
      restore(checkpoint, checkpointPosition);
    }
    runs = true;
    world.note("node " + id + " starts at " + position);
  }

  private void restore(byte[] state, int at) {
    try {
      service.restore(new ByteArrayInputStream(state));
    } catch (IOException e) {
      throw SimulatedWorld.broken("a state that cannot be taken up", e);
    }
    position = at;
  }

  /** As a node does that is behind: the state of another, and the blocks that it lacks then. */
  private void takeUp(SimulatedNode other) {
    if (other.checkpoint == null || other.checkpointPosition <= position) {
      return;
    }
    service = service();
    restore(other.checkpoint, other.checkpointPosition);
    checkpoint = other.checkpoint;
    checkpointPosition = position;
    for (int next = chain.size(); next < other.chain.size(); next++) {
      Block block = other.chain.get(next);
      chain.add(signed(block.getHeader(), block.getData().getDataList(), lastConfig(block)));
    }
  }
}
