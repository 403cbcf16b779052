package dev.lockstep.benchmarks.compare;

import dev.lockstep.crypto.SignatureProvider;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.Signature;
import java.security.spec.ECGenParameterSpec;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/**
 * How fast the signatures of clients are made and checked (ECDSA on P-256).
 *
 * @param signs each second, by all threads together
 * @param verifies the same
 */
public record SignatureSpeed(int threads, double signs, double verifies) {
  private static final long NANOS = 400_000_000;
  private static final int WARMUP = 300;

  /** With 1, 2, 4, ... threads up to twice as many as there are processors; takes some seconds. */
  static List<SignatureSpeed> measure() {
    List<SignatureSpeed> speeds = new ArrayList<>();
    int most = 2 * Runtime.getRuntime().availableProcessors();
    for (int threads = 1; threads <= most; threads *= 2) {
      speeds.add(new SignatureSpeed(threads, speed(threads, true), speed(threads, false)));
    }
    return speeds;
  }

  private static double speed(int threads, boolean signing) {
    ExecutorService workers = Executors.newFixedThreadPool(threads);
    try {
      List<Callable<Double>> tasks = new ArrayList<>();
      for (int i = 0; i < threads; i++) {
        tasks.add(() -> work(signing));
      }
      double all = 0;
      for (Future<Double> task : workers.invokeAll(tasks)) {
        all += task.get();
      }
      return all;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted", e);
    } catch (ExecutionException e) {
      throw new IllegalStateException(e.getCause());
    } finally {
      workers.shutdown();
    }
  }

  private static double work(boolean signing) throws GeneralSecurityException {
    KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
    generator.initialize(new ECGenParameterSpec("secp256r1"));
    KeyPair keys = generator.generateKeyPair();
    SignatureProvider provider = SignatureProvider.best();
    Signature signer = provider.p256Signer(keys.getPrivate());
    byte[] statement = new byte[64];
    signer.update(statement);
    byte[] signature = signer.sign();
    SignatureProvider.Check check = provider.p256Check(keys.getPublic());
    long begin = 0;
    long now = 0;
    int count = -WARMUP;
    for (; count <= 0 || now - begin < NANOS; count++) {
      if (count == 0) {
        begin = System.nanoTime();
      }
      if (signing) {
        signer.update(statement);
        signer.sign();
      } else if (!check.verify(statement, signature)) {
        throw new IllegalStateException("a signature does not verify");
      }
      now = System.nanoTime();
    }
    return count * 1e9 / (now - begin);
  }
}
