package dev.lockstep.storage;

import dev.lockstep.api.TimedService;
import dev.lockstep.protocol.message.ClientId;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/**
 * What a service is executing, or was when its process ended.
 *
 * @param serial tells apart the requests that one process executes
 * @param position in the batch, or -1 for a read after that instance
 * @param commands more than 1 if the service takes a whole batch; the client is then that of the
 *     first
 * @param stuck whether it has run for longer than the replica allows
 * @param stack the latest sample, one frame on each line; empty if there is none
 */
@NullMarked
public record RunningCommand(
    long serial,
    long instance,
    int position,
    int commands,
    ClientId client,
    boolean stuck,
    String stack) {
  /** How a replica says so, to operators and to clients that ask for its rules. */
  public static final String STUCK = "its service is stuck";

  /** As the position: the service migrates its state to a new version. */
  public static final int UPGRADE = -2;

  /** Names it, as part of a sentence. */
  public String describe() {
    if (position == UPGRADE) {
      return "onUpgrade at instance " + instance;
    } else if (position == TimedService.POSITION) {
      return "onDeadline at instance " + instance;
    } else if (position < 0) {
      return "a read of client " + client + " after instance " + instance;
    }
    return commands == 1
        ? "the command of client " + client + " at instance " + instance + ", position " + position
        : "one of the "
            + commands
            + " commands of instance "
            + instance
            + ", the first of which is from client "
            + client;
  }

  /** The same, followed by the lines of the stack. */
  public String describeWithStack() {
    return describe() + stack.lines().map(frame -> "\n\tat " + frame).collect(Collectors.joining());
  }
}
