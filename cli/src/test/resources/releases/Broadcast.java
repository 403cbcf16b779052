import io.grpc.ChannelCredentials;
import io.grpc.Grpc;
import io.grpc.ManagedChannel;
import io.grpc.TlsChannelCredentials;
import io.grpc.stub.StreamObserver;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.hyperledger.fabric.protos.common.Envelope;
import org.hyperledger.fabric.protos.common.Status;
import org.hyperledger.fabric.protos.orderer.AtomicBroadcastGrpc;
import org.hyperledger.fabric.protos.orderer.BroadcastResponse;

/** Sends envelopes to a Fabric frontend. Arguments: its address, its authority, and the files. */
public final class Broadcast {
  public static void main(String[] args) throws Exception {
    ChannelCredentials tls =
        TlsChannelCredentials.newBuilder().trustManager(new File(args[1])).build();
    ManagedChannel frontend = Grpc.newChannelBuilder(args[0], tls).build();
    for (String file : List.of(args).subList(2, args.length)) {
      CompletableFuture<BroadcastResponse> answer = new CompletableFuture<>();
      AtomicBroadcastGrpc.newStub(frontend)
          .broadcast(
              new StreamObserver<>() {
                @Override
                public void onNext(BroadcastResponse response) {
                  answer.complete(response);
                }

                @Override
                public void onError(Throwable cause) {
                  answer.completeExceptionally(cause);
                }

                @Override
                public void onCompleted() {
                  answer.cancel(false);
                }
              })
          .onNext(Envelope.parseFrom(Files.readAllBytes(Path.of(file))));
      if (answer.get(120, TimeUnit.SECONDS).getStatus() != Status.SUCCESS) {
        throw new IllegalStateException(file + ": " + answer.get());
      }
      // The channels' batch timeouts pass, so the timer cuts a block.
      Thread.sleep(2500);
    }
    frontend.shutdownNow();
  }
}
