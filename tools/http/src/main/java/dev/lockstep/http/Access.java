package dev.lockstep.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.util.NetUtil;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalInt;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Where a server listens, and who may call it.
 *
 * @param token what callers send as their bearer token; empty if only open routes are served
 * @param hostNames names in {@code Host} besides {@code localhost} and the address
 * @param hostAdvice a sentence for a caller that uses another name
 * @param unixUsers the only users of this machine who may call; empty if that does not matter
 */
@NullMarked
public record Access(
    InetSocketAddress address,
    String token,
    List<String> hostNames,
    String hostAdvice,
    @Nullable Tls tls,
    Set<Integer> unixUsers) {
  private static final String SCHEME = "Bearer ";
  private static final String OWN_NAMES =
      "Call it as localhost, or by the address that it listens on.";

  /**
   * PEM files: a certificate chain and its private key.
   *
   * @param clientRoots the authorities whose clients get in; none if clients need no certificate
   */
  public record Tls(Path certificate, Path key, List<Path> clientRoots) {}

  /** Throws {@link IllegalArgumentException} if a token would cross a network without TLS. */
  public Access {
    if (address.isUnresolved()) {
      throw new IllegalArgumentException("the host " + address.getHostString() + " is unknown");
    } else if (!token.isEmpty() && tls == null && !address.getAddress().isLoopbackAddress()) {
      throw new IllegalArgumentException(
          address.getHostString() + " is not a loopback address, so it needs TLS");
    }
    hostNames = List.copyOf(hostNames);
    unixUsers = Set.copyOf(unixUsers);
  }

  /** For callers of any Unix user. */
  public Access(
      InetSocketAddress address,
      String token,
      List<String> hostNames,
      String hostAdvice,
      @Nullable Tls tls) {
    this(address, token, hostNames, hostAdvice, tls, Set.of());
  }

  /** Plain HTTP on 127.0.0.1. Port 0 takes a free one. */
  public static Access loopback(int port, String token) {
    return new Access(new InetSocketAddress("127.0.0.1", port), token, List.of(), OWN_NAMES, null);
  }

  /** For open routes, which programs call and web pages do not. */
  public static Access withoutToken(InetSocketAddress address, @Nullable Tls tls) {
    return new Access(address, "", List.of(), OWN_NAMES, tls);
  }

  /** The same for programs of these users alone, as {@link UnixUsers} finds them. */
  public Access onlyFor(Set<Integer> users) {
    return new Access(address, token, hostNames, hostAdvice, tls, users);
  }

  Access withToken(String other) {
    return new Access(address, other, hostNames, hostAdvice, tls, unixUsers);
  }

  void checkUnixUser(OptionalInt user) {
    if (user.stream().noneMatch(unixUsers::contains)) {
      throw Problem.notExecuted(
          403,
          "foreign-user",
          "Without client certificates, this server serves only the Unix user who owns its folder.");
    }
  }

  String scheme() {
    return tls == null ? "http" : "https";
  }

  /**
   * Keeps web pages out: those of other sites, and those whose own name was rebound to this
   * address.
   */
  void checkSource(List<String> hosts, @Nullable String origin) {
    if (hosts.size() != 1 || !(hasAnyName() || isOwn(hosts.get(0)))) {
      throw Problem.notExecuted(
          403,
          "foreign-host",
          "The Host header is '"
              + String.join(", ", hosts)
              + "', which does not name this server. "
              + hostAdvice);
    } else if (origin != null
        && (token.isEmpty() || !origin.equalsIgnoreCase(scheme() + "://" + hosts.get(0)))) {
      throw Problem.notExecuted(
          403, "foreign-origin", "Requests from other web pages are refused.");
    }
  }

  /** A server for probes and administrators is not told by which names its network knows it. */
  private boolean hasAnyName() {
    return token.isEmpty() && (tls != null || !address.getAddress().isLoopbackAddress());
  }

  private boolean isOwn(String authority) {
    int colon = authority.lastIndexOf(':');
    String host = colon > authority.lastIndexOf(']') ? authority.substring(0, colon) : authority;
    byte[] literal = NetUtil.createByteArrayFromIpAddressString(host);
    return host.equalsIgnoreCase("localhost")
        || host.equalsIgnoreCase(address.getHostString())
        || hostNames.stream().anyMatch(host::equalsIgnoreCase)
        || (literal != null
            && (address.getAddress().isAnyLocalAddress()
                || Arrays.equals(literal, address.getAddress().getAddress())));
  }

  private static boolean isBearer(String authorization) {
    return authorization.regionMatches(true, 0, SCHEME, 0, SCHEME.length());
  }

  /** The token in a request's header, which must have one. */
  static String bearerToken(@Nullable String authorization) {
    if (authorization == null || !isBearer(authorization)) {
      throw Problem.notExecuted(
          401, "missing-token", "Send the header 'Authorization: Bearer TOKEN'.");
    }
    return authorization.substring(SCHEME.length()).strip();
  }

  boolean isToken(@Nullable String authorization) {
    return authorization != null
        && !token.isEmpty()
        && isBearer(authorization)
        && MessageDigest.isEqual(bearerToken(authorization).getBytes(UTF_8), token.getBytes(UTF_8));
  }

  @Override
  public String toString() {
    return scheme() + " on " + address;
  }
}
