package dev.lockstep.cli;

import dev.lockstep.client.ServiceProxy;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** A command of a service that the group's managers must approve. */
@NullMarked
public interface ManagerCommand {
  /** What the managers sign. */
  byte[] statement();

  /** All that the statement does, in lines for a manager who is about to sign it. */
  List<String> describe();

  /**
   * Has the group execute it.
   *
   * @throws RuntimeException of a kind that {@link Main} reports, if the group refuses
   */
  void submit(ServiceProxy proxy, byte[] approval);
}
