package dev.lockstep.apps.etcd.gateway;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.lockstep.apps.etcd.http.Peer;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Decides as which of a gateway's clients a caller acts. Thread-safe. */
@NullMarked
final class Logins implements ServerInterceptor {
  private static final Logger LOG = LoggerFactory.getLogger(Logins.class);
  private static final Context.Key<Peer> PEER = Context.key("peer");
  private static final List<Metadata.Key<String>> TOKEN_HEADERS =
      List.of(
          Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER),
          Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER));

  // Clients log in again when they get these texts, which are etcd's.
  static final Status WRONG_PASSWORD =
      Status.INVALID_ARGUMENT.withDescription(
          "etcdserver: authentication failed, invalid user ID or password");
  private static final Status NO_USER =
      Status.INVALID_ARGUMENT.withDescription("etcdserver: user name is empty");
  private static final Status WRONG_TOKEN =
      Status.UNAUTHENTICATED.withDescription("etcdserver: invalid auth token");

  private record Entry(Gateway.Client client, String token) {}

  private final List<Entry> entries;
  private final AtomicBoolean hasExplained = new AtomicBoolean();

  /** A token follows from the password, so it outlasts a restart and works at other gateways. */
  Logins(List<Gateway.Client> clients) {
    entries =
        clients.stream().map(each -> new Entry(each, tokenOf(each.login().secret()))).toList();
  }

  private static String tokenOf(String password) {
    try {
      return HexFormat.of()
          .formatHex(
              MessageDigest.getInstance("SHA-256")
                  .digest(("etcd token\n" + password).getBytes(UTF_8)));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every JVM has SHA-256", e);
    }
  }

  /** The token of the login with this name and password. */
  Optional<String> token(String name, String password) {
    return withToken(tokenOf(password))
        .filter(entry -> entry.client.login().name().equals(name))
        .map(Entry::token);
  }

  /** Whether the current call, which has passed this interceptor, needs no password. */
  boolean isCallerSettled() {
    return isSettled(Objects.requireNonNull(PEER.get()));
  }

  /**
   * With one client, a connection that proves enough makes a login pointless. With several, a
   * program whose login fails must not go on as another client.
   */
  private boolean isSettled(Peer peer) {
    return entries.size() == 1 && provedBy(peer).isPresent();
  }

  private Optional<Entry> provedBy(Peer peer) {
    if (peer.certifiedName().isPresent()) {
      String name = peer.certifiedName().get();
      return first(entry -> entries.size() == 1 || entry.client.login().name().equals(name));
    }
    return first(entry -> peer.unixUser().stream().anyMatch(entry.client.unixUsers()::contains));
  }

  private Optional<Entry> withToken(String token) {
    byte[] given = token.getBytes(UTF_8);
    return first(entry -> MessageDigest.isEqual(given, entry.token.getBytes(UTF_8)));
  }

  private Optional<Entry> first(Predicate<Entry> test) {
    return entries.stream().filter(test).findFirst();
  }

  private Optional<Entry> entryOf(Peer peer, Optional<String> token) {
    return token.isPresent() && !isSettled(peer) ? withToken(token.get()) : provedBy(peer);
  }

  /** The name of the login that a caller proves. */
  Optional<String> nameOf(Peer peer, Metadata headers) {
    return entryOf(peer, tokenIn(headers)).map(entry -> entry.client.login().name());
  }

  /** Passes each call to the handler of the login that its caller has proved, or refuses it. */
  <Q, R> ServerCallHandler<Q, R> choosing(Function<String, ServerCallHandler<Q, R>> ofLogin) {
    return (call, headers) -> {
      Peer peer = Peer.of(call);
      Optional<String> token = tokenIn(headers);
      Optional<Entry> entry = entryOf(peer, token);
      if (entry.isPresent()) {
        return ofLogin.apply(entry.get().client.login().name()).startCall(call, headers);
      } else if (token.isEmpty()) {
        explainOnce(peer);
      }
      call.close(token.isEmpty() ? NO_USER : WRONG_TOKEN, new Metadata());
      return new ServerCall.Listener<>() {};
    };
  }

  private static Optional<String> tokenIn(Metadata headers) {
    for (Metadata.Key<String> header : TOKEN_HEADERS) {
      String token = headers.get(header);
      if (token != null && !token.isEmpty()) {
        return Optional.of(token);
      }
    }
    return Optional.empty();
  }

  /** The refusal itself must have etcd's text, which says little. */
  private void explainOnce(Peer peer) {
    if (!hasExplained.getAndSet(true)) {
      LOG.info(
          "Refused {}, which must log in as one of {} with that client's password",
          peer.unixUser().isPresent()
              ? "a program of the Unix user " + peer.unixUser().getAsInt()
              : "a program",
          entries.stream().map(entry -> entry.client.login().name()).toList());
    }
  }

  @Override
  public <Q, R> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    return Contexts.interceptCall(
        Context.current().withValue(PEER, Peer.of(call)), call, headers, next);
  }
}
