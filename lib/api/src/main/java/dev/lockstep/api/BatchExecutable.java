package dev.lockstep.api;

import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;

/**
 * Executes all commands of a decided batch at once, for services that can do more with many
 * commands than with one (thesis section 5.2, the batch executor).
 */
public non-sealed interface BatchExecutable extends Executable {
  /**
   * Executes commands of the total order.
   *
   * @param commands at least one, in their order
   * @param contexts of the commands, in the same order
   * @return one reply for each command, in the same order; which commands come together is the same
   *     on all replicas
   */
  byte[][] executeOrdered(byte[][] commands, List<MessageContext> contexts);

  /** As {@link SingleExecutable#executeUnordered}. */
  byte[] executeUnordered(byte[] command, MessageContext context);

  /**
   * The same, but hands over each reply as soon as it is known. Replicas call this method. Override
   * it if the replies of a batch may not fit the heap together. A {@link Replier} is then called
   * for a command before later ones are executed.
   *
   * @param replies takes one reply for each command, in their order, before this method returns
   */
  default void executeOrdered(
      byte[][] commands, List<MessageContext> contexts, Consumer<byte[]> replies) {
    byte[][] all = executeOrdered(commands, contexts);
    if (all != null) {
      Arrays.stream(all).forEach(replies);
    }
  }
}
