package dev.lockstep.config;

import dev.lockstep.api.Enrolment;
import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.message.ClientId;
import dev.lockstep.protocol.message.Endorsement;
import dev.lockstep.protocol.view.Access;
import dev.lockstep.protocol.view.AccessRule;
import dev.lockstep.protocol.view.Organisation;
import dev.lockstep.protocol.view.View;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Decides what each client may do in one view (RULES 63). Immutable. */
@NullMarked
public final class AccessPolicy {
  private record Issuer(Organisation organisation, Organisation.Authority authority) {}

  private final Access access;
  private final Set<Bytes> revoked;
  private final Map<ClientId, Issuer> issuers = new HashMap<>();
  private final Map<String, List<AccessRule>> bySubject;

  /** Creates the policy of a view with these revoked identities. */
  public AccessPolicy(Access access, List<Bytes> revoked) {
    this.access = access;
    this.revoked = Set.copyOf(revoked);
    bySubject = access.rules().stream().collect(Collectors.groupingBy(AccessRule::subject));
    for (Organisation organisation : access.organisations()) {
      for (Organisation.Authority authority : organisation.authorities()) {
        issuers.put(ClientId.ofKey(authority.key().array()), new Issuer(organisation, authority));
      }
    }
  }

  /** Empty for an earlier group that has not been upgraded. */
  public static Optional<AccessPolicy> of(View view) {
    return view.access().map(access -> new AccessPolicy(access, view.revokedIdentities()));
  }

  /** Whether clients belong to organisations. Otherwise their endorsements mean nothing. */
  public boolean hasOrganisations() {
    return !access.organisations().isEmpty();
  }

  /** The key of the authority with this identity, if an organisation has it. */
  public Optional<Bytes> keyOf(ClientId authority) {
    return Optional.ofNullable(issuers.get(authority)).map(each -> each.authority.key());
  }

  /**
   * What a client may do.
   *
   * @param claims what its authority has provably said; null if it presented nothing
   * @param revokedByOwners takes a client, or the result of {@link ClientId#within}
   */
  public Grants grants(
      ClientId client, @Nullable Endorsement claims, Predicate<ClientId> revokedByOwners) {
    Predicate<ClientId> isRevoked = revokedByOwners.or(id -> revoked.contains(id.bytes()));
    if (claims == null || !hasOrganisations()) {
      // It could be any organisation's, so each one's revocation counts.
      return isRevoked.test(client)
              || access.organisations().stream()
                  .anyMatch(each -> isRevoked.test(client.within(each.name())))
          ? Grants.refused(Grants.REVOKED)
          : grants(client, Enrolment.NONE);
    }
    Issuer issuer = issuers.get(claims.authority());
    if (issuer == null) {
      return unendorsed();
    } else if (isRevoked.test(client)) {
      return Grants.refused(Grants.REVOKED);
    } else if (isRevoked.test(claims.authority())) {
      return unendorsed();
    }
    Organisation owner = issuer.organisation;
    if (isRevoked.test(client.within(owner.name()))) {
      return Grants.refused(Grants.REVOKED);
    }
    List<String> roles = claims.roles().stream().filter(owner::mayGive).toList();
    Enrolment enrolment = new Enrolment(owner.name(), claims.name(), roles, "");
    long end = Math.min(claims.endMicros(), issuer.authority.endMicros());
    return Grants.of(enrolment, rulesFor(client, enrolment), end);
  }

  /** What a client may do whose enrolment is established, as a ledger's audit finds it. */
  public Grants grants(ClientId client, Enrolment enrolment) {
    return Grants.of(enrolment, rulesFor(client, enrolment), Long.MAX_VALUE);
  }

  /** What a client may do whose endorsement is damaged or false. */
  public static Grants unendorsed() {
    return Grants.refused(Grants.FOREIGN);
  }

  private List<AccessRule> rulesFor(ClientId client, Enrolment enrolment) {
    List<String> subjects = new ArrayList<>(List.of(AccessRule.EVERYBODY));
    enrolment.roles().forEach(role -> subjects.add(AccessRule.role(role)));
    // Without an endorsement, a client could outlast its organisation or its certificate.
    if (!enrolment.organisation().isEmpty() || !hasOrganisations()) {
      subjects.add(AccessRule.client(client.high(), client.low()));
    }
    return subjects.stream()
        .flatMap(each -> bySubject.getOrDefault(each, List.of()).stream())
        .toList();
  }
}
