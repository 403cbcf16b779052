package dev.lockstep.apps.ledger;

import dev.lockstep.api.Attesting;
import dev.lockstep.api.MessageContext;
import dev.lockstep.api.ServiceHost;
import dev.lockstep.api.Snapshot;
import dev.lockstep.testsupport.Await;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;

/** One run of a ledger in a folder, driven as a replica would. Each instance has one command. */
final class HostedLedger implements ServiceHost {
  /** What ended the background task. */
  final CompletableFuture<Throwable> failure = new CompletableFuture<>();

  volatile HostedLedger peer;
  volatile boolean attests = true;
  private final Path folder;
  private final List<Long> restores;
  private final Ledger ledger;
  private Thread background;

  HostedLedger(Path folder, Tally service, List<Long> restores) throws IOException {
    this.folder = Files.createDirectories(folder);
    this.restores = restores;
    ledger = Ledger.around(this, service);
  }

  private static MessageContext context(long instance) {
    return new MessageContext(
        new MessageContext.BatchContext(instance, 0, 0, instance, 0),
        new UUID(0, 1),
        1,
        instance,
        0);
  }

  HostedLedger execute(long first, long last) {
    for (long at = first; at <= last; at++) {
      ledger.executeOrdered(new byte[][] {Tally.bytes("call " + at)}, List.of(context(at)));
    }
    return this;
  }

  Attesting.Statement sign(long size) {
    return attest(Operation.HEAD.withNumbers(size));
  }

  Attesting.Statement attest(byte[] query) {
    return ledger.attest(query, context(0));
  }

  byte[] snapshot() throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    ledger.snapshot().writeTo(out);
    return out.toByteArray();
  }

  /** Writes a snapshot on another thread, and returns when that thread waits or has ended. */
  Future<?> beginCheckpoint() throws InterruptedException {
    Snapshot snapshot = ledger.snapshot();
    FutureTask<?> written =
        new FutureTask<>(() -> {
          snapshot.writeTo(new ByteArrayOutputStream());
          return null;
        });
    Thread thread = new Thread(written);
    thread.start();
    Await.until(
        "the snapshot ends or waits",
        () -> written.isDone() || thread.getState() == Thread.State.TIMED_WAITING);
    return written;
  }

  HostedLedger restore(byte[] snapshot) throws IOException {
    ledger.restore(new ByteArrayInputStream(snapshot));
    return this;
  }

  /** Installs another replica's state, which stays unverified. */
  Ledger install(byte[] snapshot) throws IOException {
    ledger.onUnverified();
    restore(snapshot);
    return ledger;
  }

  String warnings() {
    return String.join("\n", ledger.warnings());
  }

  void startBackground() {
    background.setUncaughtExceptionHandler((thread, e) -> failure.complete(e));
    background.start();
  }

  void stop() throws InterruptedException, IOException {
    background.interrupt();
    background.join();
    ledger.close();
  }

  @Override
  public byte[] cluster() {
    return new byte[32];
  }

  @Override
  public SortedMap<String, String> parameters() {
    return new TreeMap<>();
  }

  @Override
  public Path directory() {
    return folder;
  }

  @Override
  public List<Long> allRestores() {
    return restores;
  }

  @Override
  public boolean attests() {
    return attests;
  }

  @Override
  public int replica() {
    return 0;
  }

  @Override
  public List<Integer> peers() {
    return peer == null ? List.of() : List.of(1);
  }

  @Override
  public CompletableFuture<byte[]> askPeer(int replica, byte[] query) {
    return CompletableFuture.completedFuture(peer.ledger.answer(query, context(0)));
  }

  @Override
  public void runInBackground(Runnable task) {
    background = new Thread(task);
  }
}
