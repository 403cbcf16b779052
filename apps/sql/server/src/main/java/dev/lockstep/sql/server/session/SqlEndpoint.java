package dev.lockstep.sql.server.session;

import dev.lockstep.network.ClientConnection;
import dev.lockstep.network.ClientListener;
import dev.lockstep.protocol.message.ClientId;
import dev.lockstep.services.command.RefusedException;
import dev.lockstep.sql.message.Notes;
import dev.lockstep.sql.message.SessionMessage;
import dev.lockstep.sql.message.Standing;
import dev.lockstep.sql.message.StepResult;
import dev.lockstep.sql.server.checkpoint.Verification;
import dev.lockstep.sql.server.transaction.WorkspaceOwner;
import dev.lockstep.sql.server.transaction.WorkspaceTask;
import dev.lockstep.sql.server.transaction.Workspaces;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Where sessions send the steps of their transactions, beside the port for what is ordered. It is
 * authenticated in the same way. Called on network threads; nothing here waits.
 */
public final class SqlEndpoint implements ClientListener.Handler {
  private static final Logger LOG = LoggerFactory.getLogger(SqlEndpoint.class);

  private static final StepResult MAY_NOT_WRITE =
      new StepResult.Failed("42501", "this client lacks the right write; see 'lockstep grant'");

  private final Workspaces workspaces;
  private final Verification verification;
  private final SessionRights rights;
  private final UnaryOperator<SessionMessage.Answer> answersPass;
  private final Map<UUID, Set<ClientConnection>> connections = new ConcurrentHashMap<>();
  private final Map<ClientConnection, WorkspaceOwner> owners = new ConcurrentHashMap<>();
  private final LongAdder badMessages = new LongAdder();

  /**
   * @param answersPass what every answer passes on its way out: tests put lies there; null drops it
   */
  public SqlEndpoint(
      Workspaces workspaces,
      Verification verification,
      SessionRights rights,
      UnaryOperator<SessionMessage.Answer> answersPass) {
    this.workspaces = workspaces;
    this.verification = verification;
    this.rights = rights;
    this.answersPass = answersPass;
  }

  /** What arrived and could not be used. */
  public long badMessages() {
    return badMessages.sum();
  }

  static UUID uuid(ClientId client) {
    return new UUID(client.high(), client.low());
  }

  @Override
  public void onConnected(ClientConnection connection) {
    connections.compute(
        uuid(connection.client()),
        (client, known) -> {
          Set<ClientConnection> all = known == null ? new HashSet<>() : new HashSet<>(known);
          all.add(connection);
          return all;
        });
  }

  @Override
  public void onMessage(ClientConnection connection, byte[] message) {
    UUID client = uuid(connection.client());

    if (!rights.of(connection).mayRead()) {
      connection.close();
      return;
    }
    SessionMessage decoded;
    try {
      decoded = SessionMessage.decode(message);
    } catch (RefusedException e) {
      badMessages.increment();
      connection.close();
      return;
    }
    onMessage(connection, decoded, message.length);
  }

  private void onMessage(ClientConnection connection, SessionMessage message, int bytes) {

    WorkspaceOwner owner = owners.computeIfAbsent(connection, any -> new WorkspaceOwner());
    owner.heard();
    if (message instanceof SessionMessage.Request request
        && mayLockRows(request)
        && !rights.of(connection).mayWrite()) {
      send(
          connection,
          SessionMessage.Reply.of(request, SessionMessage.State.DONE, 0, MAY_NOT_WRITE, Notes.NONE)
              .encode());
    } else if (message instanceof SessionMessage.Request request) {
      workspaces.request(
          uuid(connection.client()),
          owner,
          new WorkspaceTask(
              request,
              bytes,
              rights.of(connection).mayDefine(),
              reply -> {
                SessionMessage.Answer passed = answersPass.apply(reply.answer());
                if (passed != null) {
                  send(
                      connection,
                      new SessionMessage.Reply(
                              reply.state(), passed, reply.notes(), reply.endorsement())
                          .encode());
                }
              }));
    } else if (message instanceof SessionMessage.Inquiry inquiry) {
      report(connection, inquiry.number());

    } else if (message instanceof SessionMessage.Listen listen) {
      if (workspaces.standing() != null) {
        workspaces
            .database()
            .notifications()
            .listen(connection, listen.after(), notified -> send(connection, notified.encode()));
      }
    } else {
      badMessages.increment();
    }
  }

  private void report(ClientConnection connection, long number) {
    Standing standing = workspaces.standing();
    if (standing != null) {
      send(connection, new SessionMessage.Report(number, standing).encode());
    }
  }

  private static boolean mayLockRows(SessionMessage.Request request) {
    return request.work() instanceof SessionMessage.Run && !request.header().isReadOnly();
  }

  private void send(ClientConnection connection, SessionMessage message) {
    send(connection, message.encode());
  }

  /** A notification may come long after the request, when the right is gone. */
  private void send(ClientConnection connection, byte[] bytes) {
    try {
      connection
          .loop()
          .execute(() -> {
            if (rights.of(connection).mayRead()) {
              connection.send(bytes);
              connection.flush();
            }
          });
    } catch (RejectedExecutionException e) {
      LOG.debug("the replica is ending, and its connections have ended", e);
    }
  }

  @Override
  public void onReadComplete(ClientConnection connection) {
    // Steps are handed on one by one.
  }

  @Override
  public void onDisconnected(ClientConnection connection) {
    Optional.ofNullable(owners.remove(connection)).ifPresent(WorkspaceOwner::closed);
    workspaces.database().notifications().forget(connection);
    UUID client = uuid(connection.client());

    connections.computeIfPresent(
        client,
        (id, known) -> {
          Set<ClientConnection> rest = new HashSet<>(known);
          rest.remove(connection);
          return rest.isEmpty() ? null : rest;
        });
  }

  /** Sends a digest to every connection of a client. Any thread. */
  public void send(UUID client, SessionMessage.Digest digest) {
    connections.getOrDefault(client, Set.of()).forEach(connection -> send(connection, digest));
  }
}
