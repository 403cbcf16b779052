package dev.lockstep.fabric.frontend;

import dev.lockstep.api.InvocationException;
import dev.lockstep.api.Invoker;
import dev.lockstep.fabric.OrderedOnly;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * The replicated group: an order of commands, since that it is one is shown elsewhere. Each node
 * executes them when it comes to it.
 */
final class SimulatedGroup {
  private static final long START_MICROS = 1_795_810_000_000_000L;

  private final SimulatedWorld world;
  private final List<Ordered> order = new ArrayList<>();

  /**
   * A command at its place in the order.
   *
   * @param micros the group's time
   * @param reply taken from the first correct node that has one
   */
  record Ordered(byte[] command, long micros, CompletableFuture<byte[]> reply) {}

  SimulatedGroup(SimulatedWorld world) {
    this.world = world;
  }

  int size() {
    return order.size();
  }

  Ordered get(int position) {
    return order.get(position);
  }

  /** A command becomes the next one. */
  void order(byte[] command, CompletableFuture<byte[]> reply) {
    order.add(new Ordered(command, START_MICROS + world.time.nowMicros(), reply));
  }

  /** A client of the group, whose commands stay in their order. */
  Invoker client() {
    return new Client();
  }

  private final class Client extends OrderedOnly {
    private long lastArrival;

    @Override
    public CompletableFuture<byte[]> invokeOrderedAsync(byte[] command) {
      CompletableFuture<byte[]> answer = new CompletableFuture<>();
      int luck = world.isHealed() ? 100 : world.random.nextInt(100);
      lastArrival = Math.max(lastArrival, world.time.nowMicros() + world.random.nextInt(20_000));
      world.time.after(
          lastArrival - world.time.nowMicros(),
          () -> {
            CompletableFuture<byte[]> reply = new CompletableFuture<>();
            if (luck >= 3) {
              order(command, reply);
            }
            if (luck < 6) {
              world.time.after(
                  SimulatedWorld.SECOND,
                  () ->
                      answer.completeExceptionally(
                          new InvocationException(
                              InvocationException.Outcome.MAY_EXECUTE, "no answer")));
            } else {
              reply.thenAccept(answer::complete);
            }
          });
      return answer;
    }
  }
}
