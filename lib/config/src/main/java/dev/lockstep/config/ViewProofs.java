package dev.lockstep.config;

import dev.lockstep.crypto.ClusterVerifier;
import dev.lockstep.protocol.ledger.ProvenViews;
import org.jspecify.annotations.NullMarked;

/** Checks chains of views with the keys of a cluster. */
@NullMarked
public final class ViewProofs {
  private ViewProofs() {}

  /** Starts at the cluster's first view. The keys of later replicas come from the proven views. */
  public static ProvenViews of(ClusterConfig cluster) {
    ClusterVerifier verifier = cluster.verifier();
    return new ProvenViews(
        cluster.view(),
        cluster.domains(),
        verifier,
        view -> {
          verifier.addAuthoritiesOf(view);
          view.everybody()
              .flatMap(each -> Contact.of(each, (ClusterConfig.Member) null).stream())
              .forEach(member -> verifier.add(member.id(), member.signingKey()));
        });
  }
}
