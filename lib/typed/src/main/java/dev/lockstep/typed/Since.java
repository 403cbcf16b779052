package dev.lockstep.typed;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.jspecify.annotations.NullMarked;

/**
 * Marks a method of the interface, a parameter, a record component, an enum constant or a subtype
 * of a sealed interface that a later version of the service brings. Until the group switches to
 * that version, the service behaves as if it were not there.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target({
  ElementType.METHOD,
  ElementType.PARAMETER,
  ElementType.RECORD_COMPONENT,
  ElementType.FIELD,
  ElementType.TYPE
})
@NullMarked
public @interface Since {
  /** The version, from 2. */
  int value();
}
