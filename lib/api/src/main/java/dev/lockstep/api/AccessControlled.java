package dev.lockstep.api;

import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * Implemented by a service that says which rights each command needs. The replica compares them
 * with the group's access policy before the service sees the command. Without it, an ordered
 * command needs {@code write} on all keys, and any other call needs {@code read}.
 */
@NullMarked
public interface AccessControlled {
  /**
   * All that the caller must have. An empty list admits each client that has any right or role. It
   * runs on the executing thread, must be deterministic, and must change nothing. If it throws, the
   * call needs all rights.
   *
   * @param command any bytes that a client has sent
   */
  List<Need> needs(byte[] command, CallKind kind);

  /** The needs of any service's command. For the replica, and for a wrapper of a service. */
  static List<Need> of(Object service, byte[] command, CallKind kind) {
    boolean isCommand = kind == CallKind.ORDERED || kind == CallKind.UNORDERED;
    if (isCommand && service instanceof StateSize sized && StoreQuota.concerns(sized, command)) {
      return List.of(); // a change carries the managers' approval
    }
    return service instanceof AccessControlled own ? own.needs(command, kind) : kind.defaultNeeds();
  }
}
