package dev.lockstep.fabric.load;

import com.google.protobuf.ByteString;
import dev.lockstep.fabric.block.BlockHeaders;
import dev.lockstep.fabric.block.BlockSigner;
import dev.lockstep.fabric.block.Blocks;
import dev.lockstep.fabric.msp.SigningIdentity;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import org.hyperledger.fabric.protos.common.BlockHeader;

/** How many blocks a node can sign, whatever their size: only headers are signed. */
public final class SigningSpeed {
  private SigningSpeed() {}

  /** Signatures per second; half as long as it measures it warms up before. */
  public static double measure(SigningIdentity identity, int threads, int seconds)
      throws InterruptedException {
    BlockSigner signer = BlockSigner.withCertificate(identity);
    BlockHeader header =
        BlockHeaders.next(
            1, ByteString.copyFrom(new byte[BlockHeaders.HASH_BYTES]), List.of(ByteString.EMPTY));
    LongAdder signed = new LongAdder();
    List<Thread> all = new ArrayList<>();
    for (int i = 0; i < threads; i++) {
      Thread thread =
          new Thread(
              () -> {
                while (!Thread.currentThread().isInterrupted()) {
                  signer.sign(header, Blocks.signedValue(0));
                  signed.increment();
                }
              },
              "signing-" + i);
      all.add(thread);
      thread.start();
    }
    TimeUnit.MILLISECONDS.sleep(seconds * 500L);
    long before = signed.sum();
    long since = System.nanoTime();
    TimeUnit.SECONDS.sleep(seconds);
    double rate = (signed.sum() - before) * 1e9 / (System.nanoTime() - since);
    for (Thread thread : all) {
      thread.interrupt();
      thread.join();
    }
    return rate;
  }
}
