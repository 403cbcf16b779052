package dev.lockstep.cli.upgrade;

import java.io.IOException;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * A switch of an application's own rules, which {@code lockstep upgrade} makes once all replicas
 * run this release.
 *
 * @param description as the rest of the sentence "It remains to ..."
 * @param action empty if the operator must do it
 */
@NullMarked
public record ApplicationUpgrade(String description, Optional<Action> action) {
  /** Makes the switch, which cannot be undone. */
  @FunctionalInterface
  public interface Action {
    /** Returns a sentence about the result. */
    String run() throws IOException, InterruptedException;
  }
}
