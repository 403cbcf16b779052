package dev.lockstep.protocol.ledger;

import dev.lockstep.protocol.crypto.Verifier;
import dev.lockstep.protocol.view.CertifiedView;
import dev.lockstep.protocol.view.Domains;
import dev.lockstep.protocol.view.InstanceQuorums;
import dev.lockstep.protocol.view.QuorumRule;
import dev.lockstep.protocol.view.QuorumSystem;
import dev.lockstep.protocol.view.View;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/**
 * The views of a group that follow from its first view and a set of certificates (RULES 35). Used
 * to check stored data without a running replica. Not thread-safe.
 */
@NullMarked
public final class ProvenViews implements InstanceQuorums {
  private final View first;
  private final Domains domains;
  private final Verifier verifier;
  private final Consumer<View> keys;
  private final List<CertifiedView> chain = new ArrayList<>();
  private final TreeMap<Long, QuorumSystem> byFirstInstance = new TreeMap<>();

  /**
   * Starts with the first view, which is trusted.
   *
   * @param keys called with each proven view, to add the keys of its replicas to the verifier
   */
  public ProvenViews(View first, Domains domains, Verifier verifier, Consumer<View> keys) {
    this.first = first;
    this.domains = domains;
    this.verifier = verifier;
    this.keys = keys;
    follow(first);
  }

  /**
   * Adds the candidates that continue the chain. They may be in any order, repeat known views, or
   * lack signatures. Candidates after one that contradicts a proven view belong to a history that a
   * restore discarded, and are ignored.
   *
   * @return this object
   */
  public ProvenViews extend(Collection<CertifiedView> candidates) {
    ViewChain rule = new ViewChain(domains, verifier);
    List<CertifiedView> sorted = new ArrayList<>(candidates);
    sorted.sort(Comparator.comparingInt(each -> each.view().id()));
    for (CertifiedView candidate : sorted) {
      int position = candidate.view().id() - first.id() - 1;
      if (position >= 0 && position < chain.size()) {
        if (!chain.get(position).view().equals(candidate.view())) {
          break;
        }
      } else if (rule.isNext(quorums(Long.MAX_VALUE), candidate)) {
        chain.add(candidate);
        follow(candidate.view());
      }
    }
    return this;
  }

  private void follow(View view) {
    byFirstInstance.put(view.firstInstance(), new QuorumSystem(view, QuorumRule.STANDARD));
    keys.accept(view);
    View restored = domains.restoredView(view.id() + 1);
    if (restored != null) {
      chain.add(new CertifiedView(restored, List.of()));
      follow(restored);
    }
  }

  /** The quorums of the newest proven view that begins at or before the instance. */
  @Override
  public QuorumSystem quorums(long instance) {
    return byFirstInstance.floorEntry(Math.max(instance, byFirstInstance.firstKey())).getValue();
  }

  /** The newest proven view that begins at or before the instance. */
  public View at(long instance) {
    return quorums(instance).view();
  }

  public View first() {
    return first;
  }

  public View newest() {
    return at(Long.MAX_VALUE);
  }

  /** The proven views after the first one, ascending. */
  public List<CertifiedView> chain() {
    return List.copyOf(chain);
  }

  public Domains domains() {
    return domains;
  }

  /** Checks signatures of the replicas of all proven views. */
  public Verifier verifier() {
    return verifier;
  }
}
