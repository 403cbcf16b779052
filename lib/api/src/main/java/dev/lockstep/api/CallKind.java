package dev.lockstep.api;

import java.util.List;
import org.jspecify.annotations.NullMarked;

/** How a call reaches an {@link AccessControlled} service. */
@NullMarked
public enum CallKind {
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
