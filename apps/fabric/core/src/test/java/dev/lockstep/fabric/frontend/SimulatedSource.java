package dev.lockstep.fabric.frontend;

import com.google.protobuf.ByteString;
import dev.lockstep.fabric.block.BlockHeaders;
import dev.lockstep.fabric.follow.NodeSource;
import java.util.Arrays;
import java.util.List;
import org.hyperledger.fabric.protos.common.Block;
import org.hyperledger.fabric.protos.common.BlockData;
import org.hyperledger.fabric.protos.common.BlockHeader;
import org.hyperledger.fabric.protos.orderer.DeliverResponse;

/** A node as the followers of a frontend see it; one that lies does so about its blocks too. */
final class SimulatedSource implements NodeSource {
  private final SimulatedNode node;
  private final SimulatedWorld world;
  private final List<ByteString> envelopes;

  /**
   * @param envelopes with which a node that lies makes blocks of its own
   */
  SimulatedSource(SimulatedNode node, SimulatedWorld world, List<ByteString> envelopes) {
    this.node = node;
    this.world = world;
    this.envelopes = envelopes;
  }

  @Override
  public int node() {
    return node.id();
  }

  @Override
  public Stream open(String channel, long from, boolean headersOnly, Listener listener) {
    return new Stream() {
      private long next = from;
      private int wanted;
      private boolean over;
      private boolean waits;

      @Override
      public void request(int messages) {
        wanted += messages;
        look(world.random.nextInt(3_000));
      }

      private void look(long micros) {
        if (!waits) {
          waits = true;
          world.time.after(micros, this::send);
        }
      }

      private void send() {
        waits = false;
        if (over || wanted == 0) {
          return;
        }
        if (!node.runs()) {
          over = true;
          listener.onEnd("the node is dead");
          return;
        }
        if (next >= node.chain().size()) {
          look(20_000);
          return;
        }
        Block block = node.chain().get((int) next++);
        boolean whole =
            !headersOnly || SimulatedNode.lastConfig(block) == block.getHeader().getNumber();
        byte[] message = response(whole ? block : block.toBuilder().clearData().build());
        if (node.lies()) {
          message = lie(block, message);
        }
        if (message != null) {
          wanted--;
          listener.onMessage(message);
        }
        look(world.random.nextInt(3_000));
      }

      @Override
      public void cancel() {
        over = true;
      }
    };
  }

  private static byte[] response(Block block) {
    return DeliverResponse.newBuilder().setBlock(block).build().toByteArray();
  }

  /** What a faulty node sends instead of a block; null for nothing. */
  private byte[] lie(Block block, byte[] truth) {
    BlockHeader header = block.getHeader();
    List<ByteString> other = List.of(envelopes.get(world.random.nextInt(envelopes.size())));
    return switch (world.random.nextInt(12)) {
      case 0 -> null;
      case 1 -> {
        // A block of its own making, well signed: each frontend may get another one.
        BlockHeader made = BlockHeaders.next(header.getNumber(), header.getPreviousHash(), other);
        yield response(node.signed(made, other, 0));
      }
      case 2 ->
          response(block.toBuilder().setData(BlockData.newBuilder().addAllData(other)).build());
      case 3 -> response(node.signed(header, block.getData().getDataList(), header.getNumber()));
      case 4 -> response(node.chain().get(world.random.nextInt(node.chain().size())));
      case 5 -> response(block.toBuilder().clearMetadata().build());
      case 6 -> Arrays.copyOf(truth, truth.length / 2);
      case 7 -> response(block.toBuilder().clearData().build());
      default -> truth;
    };
  }
}
