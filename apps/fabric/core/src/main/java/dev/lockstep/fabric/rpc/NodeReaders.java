package dev.lockstep.fabric.rpc;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.lockstep.fabric.config.ChannelConfig;
import dev.lockstep.fabric.crypto.Ecdsa;
import dev.lockstep.fabric.deliver.Access;
import dev.lockstep.fabric.follow.NodeIdentity;
import dev.lockstep.fabric.policy.SignedData;
import java.security.PublicKey;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Supplier;
import org.hyperledger.fabric.protos.common.ChannelHeader;
import org.hyperledger.fabric.protos.common.Envelope;
import org.hyperledger.fabric.protos.common.Payload;
import org.hyperledger.fabric.protos.common.SignatureHeader;
import org.hyperledger.fabric.protos.common.Status;
import org.hyperledger.fabric.protos.orderer.SeekInfo;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Decides which clients of the group may read a node's blocks. At first nobody may. Thread-safe.
 */
@NullMarked
public final class NodeReaders implements Access {
  private final Function<String, @Nullable ChannelConfig> configs;
  private volatile boolean open;
  private volatile @Nullable Supplier<List<NodeIdentity>> nodes;

  /** Takes the current configuration of each channel. */
  public NodeReaders(Function<String, @Nullable ChannelConfig> configs) {
    this.configs = configs;
  }

  /** Lets all read. For a retired node, which does not know who joined after it. */
  public void allowAll() {
    open = true;
  }

  /**
   * Lets these nodes read, and each channel's Readers. An organisation that has left is neither.
   */
  public void allow(Supplier<List<NodeIdentity>> present) {
    nodes = present;
  }

  @Override
  public Opened open(Envelope envelope, @Nullable ByteString tlsCertificateHashOrNull) {
    try {
      Payload payload = Payload.parseFrom(envelope.getPayload());
      ChannelHeader header = ChannelHeader.parseFrom(payload.getHeader().getChannelHeader());
      SeekInfo seek = SeekInfo.parseFrom(payload.getData());
      if (!seek.hasStart() || !seek.hasStop()) {
        return Opened.refused(Status.BAD_REQUEST);
      }
      if (open) {
        return new Opened(Status.SUCCESS, header.getChannelId(), seek, () -> true);
      }
      ByteString creator =
          SignatureHeader.parseFrom(payload.getHeader().getSignatureHeader()).getCreator();
      Reader reader =
          new Reader(
              header.getChannelId().replace(NodeLinks.OF_FRONTEND, ""),
              new SignedData(
                  envelope.getPayload().toByteArray(), creator, envelope.getSignature()));
      // A former node has seen the requests of the others, so each counts for one client only.
      boolean bound =
          tlsCertificateHashOrNull == null
              || tlsCertificateHashOrNull.equals(header.getTlsCertHash());
      return bound && reader.isGranted()
          ? new Opened(Status.SUCCESS, header.getChannelId(), seek, reader)
          : Opened.refused(Status.FORBIDDEN);
    } catch (InvalidProtocolBufferException e) {
      return Opened.refused(Status.BAD_REQUEST);
    }
  }

  /** Verifies the signature again only when the nodes or the configuration have changed. */
  private final class Reader implements Permission {
    private final String channel;
    private final SignedData request;
    private List<NodeIdentity> checkedNodes = List.of();
    private @Nullable ChannelConfig checkedConfig;
    private boolean granted;

    Reader(String channel, SignedData request) {
      this.channel = channel;
      this.request = request;
    }

    @Override
    public synchronized boolean isGranted() {
      Supplier<List<NodeIdentity>> known = nodes;
      if (known == null) {
        return false;
      }
      List<NodeIdentity> present = known.get();
      ChannelConfig config = configs.apply(channel);
      if (!present.equals(checkedNodes) || !Objects.equals(config, checkedConfig)) {
        checkedNodes = present;
        checkedConfig = config;
        granted =
            present.stream().anyMatch(this::hasSigned)
                || (config != null
                    && config.refusalOrNull(config.readersPolicy(), List.of(request)) == null);
      }
      return granted;
    }

    private boolean hasSigned(NodeIdentity node) {
      PublicKey key = node.keys().get(request.identity());
      return key != null && Ecdsa.verify(key, request.data(), request.signature().toByteArray());
    }
  }
}
