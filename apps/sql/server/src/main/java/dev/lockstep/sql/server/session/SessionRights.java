package dev.lockstep.sql.server.session;

import dev.lockstep.api.Need;
import dev.lockstep.config.AccessPolicy;
import dev.lockstep.config.Grants;
import dev.lockstep.network.ClientConnection;
import dev.lockstep.protocol.view.View;
import dev.lockstep.replica.ServiceReplica;
import dev.lockstep.replica.access.Revocations;
import dev.lockstep.sql.message.SqlCommand;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** What the clients at the port for sessions may do. The port itself ends expired connections. */
@NullMarked
public final class SessionRights {
  /** What a connection may do in one view, while these clients are revoked. */
  record Verdict(
      int view, Revocations revoked, boolean mayRead, boolean mayWrite, boolean mayDefine) {}

  private final View first;
  private volatile @Nullable ServiceReplica running;

  public SessionRights(View first) {
    this.first = first;
  }

  /** From now on the replica's revocations count, and its view unless the first one is newer. */
  public void follow(ServiceReplica replica) {
    running = replica;
  }

  /** On the connection's thread. */
  Verdict of(ClientConnection connection) {
    ServiceReplica replica = running;
    View current = replica == null ? first : replica.view();
    Revocations revoked = replica == null ? Revocations.NONE : replica.parts.revocations();
    View view = current.id() > first.id() ? current : first;
    if (connection.attachment() instanceof Verdict known
        && known.view == view.id()
        && known.revoked.equals(revoked)) {
      return known;
    }
    Grants grants =
        AccessPolicy.of(view)
            .map(policy ->
                policy.grants(connection.client(), connection.claimsOrNull(), revoked::contains))
            .orElse(null);
    Verdict verdict =
        new Verdict(
            view.id(),
            revoked,
            grants == null || grants.allows(Need.all(Need.READ)),
            grants == null || grants.allows(Need.all(Need.WRITE)),
            grants == null || grants.allows(Need.all(SqlCommand.DEFINE)));
    connection.attach(verdict);
    return verdict;
  }
}
