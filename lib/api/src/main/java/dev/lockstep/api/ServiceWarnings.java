package dev.lockstep.api;

import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * Implemented by a service with warnings for operators, which {@code lockstep status} shows. With
 * {@link ServiceHealth} it can also give a severity and a remedy.
 */
@NullMarked
public interface ServiceWarnings {
  /** Short sentences without a full stop. Called from any thread; must not block. */
  List<String> warnings();
}
