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
  /** How a call reaches the service. */
  enum Kind {
    ORDERED,
    UNORDERED,
    /** See {@link DirectQueries}. */
    DIRECT,
    /** See {@link Attesting}. */
    ATTESTATION;

    /** What such a call needs of a service that does not say. */
    public List<Need> defaultNeeds() {
      return List.of(Need.all(this == ORDERED ? Need.WRITE : Need.READ));
    }
  }

  /**
   * All that the caller must have. An empty list admits each client that has any right or role. It
   * runs on the executing thread, must be deterministic, and must change nothing. If it throws, the
   * call needs all rights.
   *
   * @param command any bytes that a client has sent
   */
  List<Need> needs(byte[] command, Kind kind);

  /** The needs of any service's command. For the replica, and for a wrapper of a service. */
  static List<Need> of(Object service, byte[] command, Kind kind) {
    boolean isCommand = kind == Kind.ORDERED || kind == Kind.UNORDERED;
    if (isCommand && service instanceof StateSize sized && StoreQuota.concerns(sized, command)) {
      return List.of(); // a change carries the managers' approval
    }
    return service instanceof AccessControlled own ? own.needs(command, kind) : kind.defaultNeeds();
  }
}
