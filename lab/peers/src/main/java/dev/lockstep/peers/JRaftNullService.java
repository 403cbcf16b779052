package dev.lockstep.peers;

import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.Iterator;
import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.core.StateMachineAdapter;
import com.alipay.sofa.jraft.entity.Task;
import dev.lockstep.benchmarks.floor.Loop;
import dev.lockstep.benchmarks.floor.Messages;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** Orders what clients send, and answers with as many zeros. Only the leader answers. */
final class JRaftNullService extends StateMachineAdapter implements Loop.Handler {
  private Loop loop;
  private Node node;

  /** A request of a client of this replica. */
  private record Call(Loop.Connection client, long number, int bytes) implements Closure {
    @Override
    public void run(Status status) {
      if (!status.isOk()) {
        throw new IllegalStateException("not ordered: " + status);
      }
    }
  }

  void serve(Node here, int port) throws IOException {
    node = here;
    loop = new Loop("clients", this);
    loop.listen(port);
    loop.start();
  }

  @Override
  public void received(Loop.Connection from, ByteBuffer message) {
    if (message.get() != Messages.REQUEST || !node.isLeader(false)) {
      return;
    }
    long number = message.getLong();
    ByteBuffer operation = ByteBuffer.allocate(message.remaining()).put(message).flip();
    node.apply(new Task(operation, new Call(from, number, operation.remaining())));
  }

  @Override
  public void onApply(Iterator entries) {
    List<Call> calls = new ArrayList<>();
    for (; entries.hasNext(); entries.next()) {
      if (entries.done() instanceof Call call) {
        calls.add(call);
      }
    }
    if (!calls.isEmpty()) {
      loop.execute(() -> calls.forEach(JRaftNullService::reply));
    }
  }

  private static void reply(Call call) {
    call.client.message(8 + call.bytes).putLong(call.number).put(new byte[call.bytes]);
  }
}
