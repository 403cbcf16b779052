package dev.lockstep.typed;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.jspecify.annotations.NullMarked;

/**
 * Marks a method of a service's interface that exactly the clients with this role may call. Any
 * other method needs the right {@code write} on its name, or {@code read} if it is a {@link Read}.
 */
@NullMarked
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
public @interface Role {
  /** The name of the role. */
  String value();
}
