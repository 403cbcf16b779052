package dev.lockstep.config;

import dev.lockstep.crypto.ClusterTrust;
import dev.lockstep.crypto.ClusterVerifier;
import dev.lockstep.protocol.view.Domains;
import dev.lockstep.protocol.view.View;
import java.util.Collection;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Where the replicas of a group are, and their keys: those of the configuration, and those whom
 * views name. Not thread-safe.
 */
public final class Contacts {
  private final Domains domains;
  private final ClusterTrust trust;
  private final ClusterVerifier verifier;
  private final Map<Integer, ClusterConfig.Member> known = new TreeMap<>();
  private View followedOrNull;

  /**
   * @param trust to be told of new replicas, as {@code verifier} is
   */
  public Contacts(ClusterConfig cluster, ClusterTrust trust, ClusterVerifier verifier) {
    domains = cluster.domains();
    this.trust = trust;
    this.verifier = verifier;
    update(cluster);
  }

  /** The configuration may say anew where somebody is, unless the view says it. */
  public void update(ClusterConfig cluster) {
    cluster.everybody().forEach(member -> known.put(member.id(), member));
    if (followedOrNull != null) {
      follow(followedOrNull);
    }
  }

  /** Somebody may have joined, or moved; and clients may have been revoked. */
  public void follow(View view) {
    followedOrNull = view;
    trust.follow(view);
    verifier.addAuthoritiesOf(view);
    view.everybody()
        .flatMap(each -> Contact.of(each, known.get(each.replica())).stream())
        .forEach(member -> {
          ClusterConfig.Member before = known.put(member.id(), member);
          if (before != null && !before.signingKey().equals(member.signingKey())) {
            // The file names a replica that never joined, and its id went to another one.
            trust.remove(before.tlsPin());
            verifier.remove(member.id());
          }
          trust.add(member.id(), member.tlsPin());
          verifier.add(member.id(), member.signingKey());
        });
  }

  /** Those of these replicas that are known. */
  public Stream<ClusterConfig.Member> of(Collection<Integer> replicas) {
    return replicas.stream().filter(known::containsKey).map(known::get);
  }

  /** The names under which these replicas signed, one for each generation of the group. */
  public Domains domains() {
    return domains;
  }
}
