package dev.lockstep.api;

import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * Who a caller is, by the word of its organisation. A text is empty where that is not known.
 *
 * @param organisation whose authority has certified the client
 * @param name of the client. Only its organisation keeps it apart from the names of others
 * @param roles that the client holds and its organisation may give, ascending
 * @param user for whom the client says that it calls, as a gateway does. It gives no right
 */
@NullMarked
public record Enrolment(String organisation, String name, List<String> roles, String user) {
  /** The enrolment of a timer, and of any caller in a group without organisations. */
  public static final Enrolment NONE = of("", "");

  public Enrolment {
    roles = roles.stream().distinct().sorted().toList();
  }

  /** The enrolment of a client that calls for itself. */
  public static Enrolment of(String organisation, String name, String... roles) {
    return new Enrolment(organisation, name, List.of(roles), "");
  }

  public boolean hasRole(String role) {
    return roles.contains(role);
  }

  public Enrolment withUser(String other) {
    return new Enrolment(organisation, name, roles, other);
  }
}
