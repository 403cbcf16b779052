package dev.lockstep.config;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/**
 * Checks a host before it is written into {@code cluster.yaml} or a view. Hosts that are stored
 * already are not checked again, so that a group with one bad entry still opens and can be fixed.
 */
@NullMarked
public final class Hosts {
  private static final int MAX_LENGTH = 253;
  private static final String LABEL = "\\w([\\w-]{0,61}\\w)?";
  private static final String OCTET = "(25[0-5]|2[0-4]\\d|1\\d\\d|[1-9]?\\d)";
  private static final Pattern NAME = Pattern.compile(LABEL + "(\\." + LABEL + ")*\\.?");
  private static final Pattern NUMERIC = Pattern.compile("[\\d.]+");
  private static final Pattern IPV4 = Pattern.compile(OCTET + "(\\." + OCTET + "){3}");
  private static final Pattern IPV6 =
      Pattern.compile("[\\p{XDigit}.]*:[\\p{XDigit}:.]+(%[\\w.-]+)?");
  private static final Pattern WITH_PORT = Pattern.compile("([^:]+|\\[.*]):\\d+");

  private static final Pattern WILDCARD = Pattern.compile("0\\.0\\.0\\.0|[0:]*:0*");
  private static final Pattern LOOPBACK = Pattern.compile("localhost|127\\.[\\d.]+|[0:]*:0*1");

  private Hosts() {}

  /**
   * Returns the host without spaces around it, and an IPv6 address without brackets. No name is
   * looked up.
   *
   * @throws IllegalArgumentException with one sentence if nobody could connect to such a host
   */
  public static String parse(String text) {
    String host = text.strip();
    Rule.require(host.length() <= MAX_LENGTH, "a host has at most " + MAX_LENGTH + " characters");
    Rule.require(
        !WITH_PORT.matcher(host).matches(),
        "the host '" + host + "' has a port; leave it out, and set ports with --base-port");
    boolean bracketed = host.startsWith("[") && host.endsWith("]");
    String bare = bracketed ? host.substring(1, host.length() - 1) : host;
    if (bracketed || bare.contains(":")) {
      Rule.require(isIpv6(bare), "'" + host + "' is neither a host name nor an IPv6 address");
    } else if (NUMERIC.matcher(host).matches()) {
      Rule.require(
          IPV4.matcher(host).matches(),
          "'" + host + "' is not an IPv4 address, which is four numbers from 0 to 255");
    } else {
      Rule.require(NAME.matcher(host).matches(), "'" + host + "' is not a valid host name");
    }
    return bare;
  }

  /**
   * One sentence for each thing in a group's hosts that works, at best, only on a single machine.
   *
   * @param hosts one for each replica, as {@link #parse} returns them
   */
  public static List<String> doubts(List<String> hosts) {
    List<String> all =
        hosts.stream().map(host -> host.toLowerCase(Locale.ROOT).replaceFirst("\\.$", "")).toList();
    boolean isLocal = all.stream().allMatch(LOOPBACK.asMatchPredicate());
    List<String> doubts = new ArrayList<>();
    for (String host : new LinkedHashSet<>(all)) {
      int replicas = Collections.frequency(all, host);
      if (WILDCARD.matcher(host).matches()) {
        doubts.add(host + " is no machine's address; name the one that the others dial");
      } else if (!isLocal && LOOPBACK.matcher(host).matches()) {
        doubts.add("other machines cannot reach " + host + "; name the address that they dial");
      } else if (!isLocal && replicas > 1) {
        doubts.add(replicas + " replicas are on " + host + ", and fail together with that machine");
      }
    }
    return doubts;
  }

  private static boolean isIpv6(String address) {
    if (!IPV6.matcher(address).matches()) {
      return false;
    }
    try {
      // In brackets it is only parsed. The zone names an interface of another machine.
      InetAddress.getByName("[" + address.replaceFirst("%.*", "") + "]");
      return true;
    } catch (UnknownHostException e) {
      return false;
    }
  }
}
