package dev.lockstep.replica.clients;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.crypto.Verifier;
import dev.lockstep.protocol.message.ClientId;
import dev.lockstep.protocol.message.Request;
import dev.lockstep.replica.clients.SignatureWorker.Job;
import dev.lockstep.storage.Environment;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class SignatureWorkerTest {
  private final BlockingQueue<List<Job>> done = new LinkedBlockingQueue<>();
  private final BlockingQueue<String> fatal = new LinkedBlockingQueue<>();

  /** A signature is its statement. */
  private final SignatureWorker worker =
      new SignatureWorker(
          Environment.SYSTEM,
          new Verifier() {
            @Override
            public boolean replica(int replica, byte[] statement, Bytes signature) {
              return false;
            }

            @Override
            public boolean client(ClientId client, byte[] statement, Bytes signature) {
              return signature.equals(new Bytes(statement));
            }

            @Override
            public boolean key(Bytes publicKey, byte[] statement, Bytes signature) {
              return false;
            }
          },
          done::add,
          fatal::add);

  @AfterEach
  void end() throws InterruptedException {
    worker.end();
  }

  private static Job job(int sender, int signature, int statement) {
    Request request =
        new Request(
            Request.Kind.ORDERED,
            new ClientId(7, 7),
            1,
            1,
            Bytes.EMPTY,
            new Bytes(new byte[] {(byte) signature}));
    return new Job(sender, request, new byte[] {(byte) statement});
  }

  private List<Job> next() throws InterruptedException {
    List<Job> bundle = done.poll(20, TimeUnit.SECONDS);
    assertThat(bundle).isNotNull();
    return bundle;
  }

  @Test
  void whateverASignatureThrowsStopsTheReplica() throws InterruptedException {
    SignatureWorker broken = new SignatureWorker(Environment.SYSTEM, null, done::add, fatal::add);
    broken.submit(List.of(job(1, 1, 1)));
    assertThat(fatal.poll(20, TimeUnit.SECONDS)).contains("NullPointerException");
    assertThat(done).isEmpty();
    broken.end();
  }

  @Test
  void aMemberThatSendsManyWaitsForItself() throws InterruptedException {
    worker.submit(List.of(job(1, 1, 1), job(1, 2, 2), job(1, 3, 3), job(3, 9, 8), job(3, 9, 9)));

    List<Job> all = next();
    assertThat(all).extracting(job -> job.sender).containsExactly(1, 3, 1, 3, 1);
    assertThat(all).extracting(job -> job.valid).containsExactly(true, false, true, true, true);
  }

  @Test
  void whatWasSubmittedBeforeTheEndIsDone() throws InterruptedException {
    for (int i = 1; i <= 100; i++) {
      worker.submit(List.of(job(1, 1, 1)));
    }
    worker.end();
    assertThat(done.stream().mapToInt(List::size).sum()).isEqualTo(100);
  }
}
