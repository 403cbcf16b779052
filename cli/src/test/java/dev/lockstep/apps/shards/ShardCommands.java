package dev.lockstep.apps.shards;

import dev.lockstep.api.Invoker;
import dev.lockstep.cli.fixtures.OrderingInvoker;

/** Lets a test call the service of one shard without a router. */
public final class ShardCommands {
  private ShardCommands() {}

  /** The group must own all keys of the commands. */
  public static OrderingInvoker around(Invoker group) {
    return command -> Wire.rest(group.invokeOrdered(Operation.CALL.with(command)));
  }
}
