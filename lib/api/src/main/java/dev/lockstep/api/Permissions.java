package dev.lockstep.api;

import org.jspecify.annotations.NullMarked;

/**
 * The rights that the group's access policy gives one caller. Services ask their {@link
 * MessageContext}.
 */
@NullMarked
public interface Permissions {
  Enrolment enrolment();

  boolean allows(Need need);
}
