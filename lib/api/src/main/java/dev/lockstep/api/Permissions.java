package dev.lockstep.api;

import org.jspecify.annotations.NullMarked;

/** What the group's access policy says of one caller. Services ask their {@link MessageContext}. */
@NullMarked
public interface Permissions {
  Enrolment enrolment();

  boolean allows(Need need);
}
