package dev.lockstep.api;

import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Implemented by a service with warnings for operators, which {@code lockstep status} shows. */
@NullMarked
public interface ServiceWarnings {
  /** Short sentences without a full stop. Called from any thread; must not block. */
  List<String> warnings();
}
