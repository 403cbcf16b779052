package dev.lockstep.cli.lab;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;

/** Repeats one put at an etcd gateway, over gRPC. Only an application may use its own classes. */
@NullMarked
final class EtcdPuts implements AutoCloseable {
  /** Sends bytes as they are, and ignores the answer's. */
  private static final class Raw implements MethodDescriptor.Marshaller<byte[]> {
    @Override
    public InputStream stream(byte[] message) {
      return new ByteArrayInputStream(message);
    }

    @Override
    public byte[] parse(InputStream message) {
      return new byte[0];
    }
  }

  private static final MethodDescriptor<byte[], byte[]> PUT =
      MethodDescriptor.newBuilder(new Raw(), new Raw())
          .setType(MethodDescriptor.MethodType.UNARY)
          .setFullMethodName("etcdserverpb.KV/Put")
          .build();

  private final ManagedChannel channel;
  private final byte[] request;

  EtcdPuts(int port, byte[] value) {
    channel =
        NettyChannelBuilder.forAddress("127.0.0.1", port)
            .usePlaintext()
            .disableRetry()
            .directExecutor()
            .build();
    ByteArrayOutputStream message = new ByteArrayOutputStream();
    // Field 1 is the key, and field 2 the value, after its length as a varint.
    message.writeBytes(new byte[] {0x0a, 1, 'k', 0x12});
    int length = value.length;
    for (; length > 0x7f; length >>>= 7) {
      message.write(length | 0x80);
    }
    message.write(length);
    message.writeBytes(value);
    request = message.toByteArray();
  }

  /** Gives false if the gateway is busy. */
  CompletableFuture<Boolean> put() {
    CompletableFuture<Boolean> result = new CompletableFuture<>();
    ClientCall<byte[], byte[]> call = channel.newCall(PUT, CallOptions.DEFAULT);
    call.start(
        new ClientCall.Listener<>() {
          @Override
          public void onClose(Status status, Metadata trailers) {
            if (status.isOk() || "etcdserver: too many requests".equals(status.getDescription())) {
              result.complete(status.isOk());
            } else {
              result.completeExceptionally(status.asException());
            }
          }
        },
        new Metadata());
    call.request(1);
    call.sendMessage(request);
    call.halfClose();
    return result;
  }

  @Override
  public void close() {
    channel.shutdownNow();
  }
}
