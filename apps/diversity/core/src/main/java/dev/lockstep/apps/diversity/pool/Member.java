package dev.lockstep.apps.diversity.pool;

import java.time.LocalDate;
import org.jspecify.annotations.NullMarked;

/**
 * A replica and what it runs.
 *
 * @param built the day of its own build, which stays the same when the image is rebuilt
 * @param since the day on which a rotation started it, or else the day of its build
 */
@NullMarked
public record Member(int id, Image image, LocalDate built, LocalDate since) {
  @Override
  public String toString() {
    return "replica " + id + " (" + image.id() + ")";
  }
}
