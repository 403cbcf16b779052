package dev.lockstep.typed;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.jspecify.annotations.NullMarked;

/**
 * Names a parameter of a service's interface. Several parameters are sent as one JSON object with
 * their names, which come from this annotation or from {@code javac -parameters}. A method's only
 * parameter is sent in such an object too if it has this annotation, so later versions can add
 * more.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.PARAMETER)
@NullMarked
public @interface Param {
  /** The name of the field: 1 to 64 ASCII letters, digits, dashes and underscores. */
  String value();
}
