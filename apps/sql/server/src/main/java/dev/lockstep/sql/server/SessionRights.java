package dev.lockstep.sql.server;

import dev.lockstep.api.Need;
import dev.lockstep.config.AccessPolicy;
import dev.lockstep.config.Grants;
import dev.lockstep.network.ClientConnection;
import dev.lockstep.protocol.view.View;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * What the clients at the port for sessions may do. The port itself ends the connections of those
 * that are revoked or have expired.
 */
@NullMarked
final class SessionRights {
  /** What a connection may do in one view. */
  record Verdict(int view, boolean mayRead, boolean mayWrite) {}

  private final View first;
  private volatile @Nullable Supplier<View> running;

  SessionRights(View first) {
    this.first = first;
  }

  /** From now on the replica's view counts, unless the first one is newer. */
  void follow(Supplier<View> views) {
    running = views;
  }

  /** On the connection's thread. */
  Verdict of(ClientConnection connection) {
    Supplier<View> views = running;
    View current = views == null ? first : views.get();
    View view = current.id() > first.id() ? current : first;
    if (connection.attachment() instanceof Verdict known && known.view == view.id()) {
      return known;
    }
    Grants grants =
        AccessPolicy.of(view)
            .map(
                policy ->
                    policy.grants(connection.client(), connection.claimsOrNull(), any -> false))
            .orElse(null);
    Verdict verdict =
        new Verdict(
            view.id(),
            grants == null || grants.allows(Need.all(Need.READ)),
            grants == null || grants.allows(Need.all(Need.WRITE)));
    connection.attach(verdict);
    return verdict;
  }
}
