package dev.lockstep.cli.shards;

import dev.lockstep.apps.shards.Groups;
import dev.lockstep.apps.shards.Mover;
import java.io.PrintWriter;
import java.util.concurrent.CountDownLatch;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine;

/** Runs a mover so that Ctrl-C and SIGTERM end the process only after the slices in transit. */
@NullMarked
final class StoppableMove {
  private final Mover mover;
  private final PrintWriter err;
  private final CountDownLatch ended = new CountDownLatch(1);

  private StoppableMove(Mover mover, PrintWriter err) {
    this.mover = mover;
    this.err = err;
  }

  static void run(Groups groups, CommandLine command, Consumer<Mover> work) {
    Mover mover = new Mover(groups, new MoveProgress(command.getOut()));
    StoppableMove move = new StoppableMove(mover, command.getErr());
    Thread hook = new Thread(move::stop, "lockstep-stop-move");
    Runtime.getRuntime().addShutdownHook(hook);
    try {
      work.accept(mover);
    } finally {
      move.ended.countDown();
      try {
        Runtime.getRuntime().removeShutdownHook(hook);
      } catch (IllegalStateException exiting) {
        // The hook runs, and reports the end.
      }
    }
  }

  /** Each call of the mover has a timeout, so this ends too. */
  private void stop() {
    mover.stop();
    say("stopping after the slices in transit");
    try {
      ended.await();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    say(
        mover.isInTransit()
            ? "stopped, but keys may be paused; run 'lockstep shards resume'"
            : "stopped without leaving slices in transit; repeat the move for any keys that remain");
  }

  private void say(String line) {
    err.println("lockstep: " + line + ".");
    err.flush();
  }
}
