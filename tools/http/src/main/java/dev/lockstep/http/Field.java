package dev.lockstep.http;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.jspecify.annotations.NullMarked;

/** Describes a component of a record that is sent as JSON. Components are required by default. */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.RECORD_COMPONENT)
@NullMarked
public @interface Field {
  /** The text for the OpenAPI description. */
  String value();

  /** Whether it may be left out, and is null then. */
  boolean optional() default false;
}
