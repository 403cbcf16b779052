package dev.lockstep.api;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.jspecify.annotations.NullMarked;

/**
 * Says that the author has judged this code, and that it cannot give replicas different data. The
 * check of a service's bytecode then reports nothing in it, or in what it calls. On a field, it
 * accepts the state that the field keeps, such as a cache.
 */
@Documented
@Retention(RetentionPolicy.CLASS)
@Target({ElementType.TYPE, ElementType.METHOD, ElementType.CONSTRUCTOR, ElementType.FIELD})
@NullMarked
public @interface Deterministic {
  /** Why, for the next reader. */
  String value();
}
