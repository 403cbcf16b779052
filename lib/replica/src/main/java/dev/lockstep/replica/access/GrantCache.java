package dev.lockstep.replica.access;

import dev.lockstep.config.AccessPolicy;
import dev.lockstep.config.Grants;
import dev.lockstep.protocol.message.ClientId;
import dev.lockstep.protocol.message.Endorsement;
import dev.lockstep.protocol.view.View;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The grants of recent clients, for as long as the view and the revocations stay. One thread. */
@NullMarked
public final class GrantCache {
  /** More than a replica has connections. Beyond it, a request can cost a signature's check. */
  static final int MOST = 1 << 14;

  private record Known(@Nullable Object presented, Grants grants) {}

  private final Map<ClientId, Known> known = new HashMap<>();
  private @Nullable View view;
  private @Nullable AccessPolicy policy;
  private Revocations revocations = Revocations.NONE;

  /** Later questions are about this view and these revocations. */
  @SuppressWarnings("ReferenceEquality") // equal ones only cost a new policy
  void enter(@Nullable View next, Revocations revoked) {
    if (next != view) {
      view = next;
      policy = next == null ? null : AccessPolicy.of(next).orElse(null);
      known.clear();
    }
    if (revoked != revocations) {
      revocations = revoked;
      known.clear();
    }
  }

  boolean hasOrganisations() {
    return policy != null && policy.hasOrganisations();
  }

  /**
   * Returns the client's grants, or null without a policy. The function runs unless the client
   * presented the same last time.
   */
  @Nullable Grants get(
      ClientId client, @Nullable Object presented, Function<AccessPolicy, Grants> decide) {
    if (policy == null) {
      return null;
    }
    Known last = known.get(client);
    if (last == null || !Objects.equals(last.presented, presented)) {
      if (known.size() >= MOST) {
        known.clear();
      }
      last = new Known(presented, decide.apply(policy));
      known.put(client, last);
    }
    return last.grants;
  }

  /** Those of a client whose connection has proved these claims; null without a policy. */
  public @Nullable Grants ofConnection(
      ClientId client, @Nullable Endorsement claims, @Nullable View in, Revocations revoked) {
    enter(in, revoked);
    return get(client, claims, now -> now.grants(client, claims, revoked::contains));
  }
}
