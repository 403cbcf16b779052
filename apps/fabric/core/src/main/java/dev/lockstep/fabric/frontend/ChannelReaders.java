package dev.lockstep.fabric.frontend;

import com.google.protobuf.ByteString;
import dev.lockstep.fabric.broadcast.DeliverRequest;
import dev.lockstep.fabric.config.ChannelConfig;
import dev.lockstep.fabric.deliver.Access;
import java.time.Instant;
import java.util.function.Function;
import org.hyperledger.fabric.protos.common.Envelope;
import org.hyperledger.fabric.protos.common.Status;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Who may read a channel is what its configuration says now. */
@NullMarked
final class ChannelReaders implements Access {
  private final Function<String, @Nullable FrontendChannel> channels;

  ChannelReaders(Function<String, @Nullable FrontendChannel> channels) {
    this.channels = channels;
  }

  @Override
  public Opened open(Envelope envelope, @Nullable ByteString tlsCertificateHashOrNull) {
    DeliverRequest.Parsed parsed =
        DeliverRequest.parse(envelope, this::configOrNull, Instant.now(), tlsCertificateHashOrNull);
    DeliverRequest request = parsed.requestOrNull();
    return request == null
        ? Opened.refused(parsed.status())
        : new Opened(Status.SUCCESS, request.channelId(), request.seek(), new Reader(request));
  }

  private @Nullable ChannelConfig configOrNull(String id) {
    FrontendChannel channel = channels.apply(id);
    return channel == null ? null : channel.forReaders();
  }

  private final class Reader implements Permission {
    private final DeliverRequest request;

    Reader(DeliverRequest request) {
      this.request = request;
    }

    @Override
    public boolean isGranted() {
      ChannelConfig config = configOrNull(request.channelId());
      return config != null && request.refusalOrNull(config, Instant.now()) == null;
    }

    @Override
    public boolean isCurrent() {
      FrontendChannel channel = channels.apply(request.channelId());
      return channel != null && channel.isCurrent();
    }
  }
}
