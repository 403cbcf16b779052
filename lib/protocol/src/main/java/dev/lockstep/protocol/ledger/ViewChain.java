package dev.lockstep.protocol.ledger;

import dev.lockstep.protocol.crypto.Verifier;
import dev.lockstep.protocol.message.Statements;
import dev.lockstep.protocol.view.CertifiedView;
import dev.lockstep.protocol.view.Domains;
import dev.lockstep.protocol.view.QuorumSystem;
import dev.lockstep.protocol.view.Signed;
import dev.lockstep.protocol.view.View;
import java.util.HashSet;
import java.util.Set;

/**
 * The chain of views, each signed by a quorum of the one before (RULES 35): whoever once trusted
 * any of them can follow it to the newest.
 */
public final class ViewChain {
  private final Domains domains;
  private final Verifier verifier;

  /**
   * @param verifier knows the keys of all views up to the one that is followed
   */
  public ViewChain(Domains domains, Verifier verifier) {
    this.domains = domains;
    this.verifier = verifier;
  }

  /** What a member of the view before signs when it has delivered the last instance of that one. */
  public byte[] statement(View view) {
    return Statements.view(
        domains.at(view.firstInstance() - 1), view.id(), view.hash(), view.firstInstance());
  }

  /**
   * Whether a vote quorum of the known view says that this one comes after it, or the configuration
   * does for the view of a restore.
   */
  public boolean isNext(QuorumSystem known, CertifiedView next) {
    View view = next.view();
    if (view.id() != known.view().id() + 1
        || view.mode() != known.view().mode()
        || view.window() != known.view().window()
        || view.firstInstance() <= known.view().firstInstance()) {
      return false;
    }
    View restored = domains.restoredView(view.id());
    if (restored != null) {
      return restored.equals(view);
    }
    if (!known.view().byzantine()) {
      return true; // nobody signs, and nobody lies (RULES 4)
    }
    long signers = 0;
    Set<Integer> ids = new HashSet<>();
    for (Signed signature : next.signatures()) {
      signers |= known.bit(signature.by());
      if (known.bit(signature.by()) == 0 || !ids.add(signature.by())) {
        return false;
      }
    }
    byte[] statement = statement(view);
    return known.isVoteQuorum(signers)
        && next.signatures().stream()
            .allMatch(each -> verifier.replica(each.by(), statement, each.signature()));
  }
}
