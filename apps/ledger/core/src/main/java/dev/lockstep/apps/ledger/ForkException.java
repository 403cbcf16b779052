package dev.lockstep.apps.ledger;

import dev.lockstep.crypto.VerificationException;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** The group has signed two checkpoints that contradict each other, so more than f are faulty. */
@NullMarked
public final class ForkException extends VerificationException {
  private static final long serialVersionUID = 1L;

  private final String earlier;
  private final String later;

  ForkException(TreeHead earlier, TreeHead later) {
    super(
        "the group's checkpoint of %d entries does not extend its earlier one of %d"
            .formatted(later.size(), earlier.size()));
    this.earlier = earlier.note().toString();
    this.later = later.note().toString();
  }

  /** The two signed notes, the earlier one first. Keep them. */
  public List<String> evidence() {
    return List.of(earlier, later);
  }
}
