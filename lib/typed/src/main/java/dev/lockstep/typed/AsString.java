package dev.lockstep.typed;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.jspecify.annotations.NullMarked;

/**
 * Marks a class or record that is sent and stored as a string, and can be a key. It needs {@code
 * toString()}, {@code equals} and a static method {@code parse(String)} that reverses {@code
 * toString()}. Equal values must have the same text, by which they sort.
 *
 * <p>{@code parse} refuses a text by throwing a {@link RefusedException} or an {@link
 * IllegalArgumentException}.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
@NullMarked
public @interface AsString {}
