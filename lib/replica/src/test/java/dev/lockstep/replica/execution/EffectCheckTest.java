package dev.lockstep.replica.execution;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.lockstep.api.MessageContext;
import dev.lockstep.api.Replier;
import dev.lockstep.api.Service;
import dev.lockstep.api.Snapshot;
import dev.lockstep.api.VaryingReplies;
import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.message.ClientId;
import dev.lockstep.protocol.message.Request;
import dev.lockstep.protocol.port.Delivery;
import dev.lockstep.protocol.view.View;
import dev.lockstep.replica.runtime.ReplicaCounters;
import dev.lockstep.storage.CommandMarker;
import dev.lockstep.storage.EffectFiles;
import dev.lockstep.storage.Environment;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.example.Moody;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(30)
class EffectCheckTest {
  @TempDir Path data;
  private final BlockingQueue<Object> heard = new LinkedBlockingQueue<>();

  private static class First implements Service {
    byte reply;

    @Override
    public byte[] executeOrdered(byte[] command, MessageContext context) {
      return new byte[] {reply};
    }

    @Override
    public byte[] executeUnordered(byte[] command, MessageContext context) {
      return command;
    }

    @Override
    public Snapshot snapshot() {
      return out -> {};
    }

    @Override
    public void restore(InputStream in) {}
  }

  private static class Second extends First {
    Second() {
      reply = 2;
    }
  }

  private static class Quick extends Second {
    @Override
    public boolean isQuick() {
      return true;
    }
  }

  private static class Varying extends Second implements VaryingReplies {}

  private static class Pushing extends First implements Replier {
    @Override
    public byte[] reply(
        MessageContext context, byte[] command, byte[] result, Replier.Outbox outbox) {
      outbox.push(context.client(), result);
      return result;
    }
  }

  private static Delivery delivery(long instance, long time) {
    ClientId client = new ClientId(1, 2);
    Request request = new Request(Request.Kind.ORDERED, client, 1, 1, Bytes.EMPTY, Bytes.EMPTY);
    return new Delivery(
        instance, time, Digest.ZERO, 0, 0, List.of(new Delivery.Command(0, client, 1, 1, request)));
  }

  private EffectCheck run(Service service) throws Exception {
    return run(service, new ServiceWork.Batch(delivery(1, 1)));
  }

  private EffectCheck run(Service service, ServiceWork.Work... work) throws Exception {
    heard.clear();
    try (EffectFiles files = EffectFiles.open(data)) {
      EffectCheck check =
          new EffectCheck(0, files, service, View.Mode.BYZANTINE, null, 0, heard::add);
      ServiceExecutor executor =
          new ServiceExecutor(
              0,
              service,
              service,
              service instanceof Replier own ? own : null,
              1000,
              new ReplicaCounters(new int[] {0}),
              Environment.SYSTEM,
              heard::addAll,
              heard::add);
      executor.observe(new EffectDigests(service, null, check::check), CommandMarker.inMemory());
      executor.start();
      try {
        executor.submit(List.of(work));
        while (heard.isEmpty()) {
          Thread.sleep(1);
        }
      } finally {
        executor.end();
      }
      return check;
    }
  }

  private void assertExecuted() {
    assertThat(heard).singleElement().isInstanceOf(ServiceWork.Executed.class);
  }

  private void assertStopped(String effects) {
    assertThat(heard)
        .singleElement()
        .asString()
        .startsWith("instance 1 gives other " + effects + " than");
  }

  @Test
  void changedEffectsNeverLeaveTheExecutor() throws Exception {
    run(new First());
    run(new Second());
    assertStopped("replies");
    run(new Pushing());
    assertStopped("pushes");
    assertThatThrownBy(() -> run(new Quick())).isInstanceOf(EffectCheck.Stopped.class);
    assertStopped("replies");
    assertThat(run(new First()).warning()).isEmpty();
    assertExecuted();
  }

  @Test
  void lockstepsOwnCodeThatOnceGaveTheRecordedEffectsIsOnlyReported() throws Exception {
    First first = new First();
    Second second = new Second();
    first.reply = second.reply;
    run(first);
    run(second);
    for (First service : List.of(first, second)) {
      service.reply++;
      assertThat(run(service).differences()).isOne();
      assertExecuted();
    }
  }

  @Test
  void otherRepliesOfAUsersUnchangedCodeStopIt() throws Exception {
    Moody service = new Moody();
    run(service);
    run(service);
    assertStopped("replies");
  }

  @Test
  void newCodeMayDeclareThatItsRepliesVary() throws Exception {
    run(new First());
    assertThat(run(new Varying()).warning()).isEmpty();
    assertExecuted();
  }

  @Test
  void anotherBatchAtTheSameInstanceIsNotCompared() throws Exception {
    run(new First());
    run(new Second(), new ServiceWork.Batch(delivery(1, 2)));
    assertExecuted();
  }

  @Test
  void aTentativeBatchCountsOnlyOnceItIsDelivered() throws Exception {
    run(new Second(), new ServiceWork.RunAhead(delivery(1, 1)));
    run(
        new First(),
        new ServiceWork.RunAhead(delivery(1, 9)),
        new ServiceWork.RollBack(1),
        new ServiceWork.RunAhead(delivery(1, 1)),
        new ServiceWork.Batch(delivery(1, 1)));
    run(new Second());
    assertStopped("replies");
  }

  @Test
  void anUnverifiedStateLeavesNoDigest() {
    EffectDigests digests = new EffectDigests(new First(), null, heard::add);
    digests.begin(delivery(1, 1));
    digests.end(new ServiceWork.Executed(1, List.of(), List.of()));
    digests.deliver(false);
    assertThat(heard).isEmpty();
  }
}
