package dev.lockstep.network;

import io.netty.resolver.HostsFileEntriesProvider;
import java.io.File;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Gets past the JVM's cache of host names, which keeps an address for 30 s and can only be
 * configured for the whole program. The cache tells upper from lower case, and name servers do not.
 * So the spelling changes with time.
 */
@NullMarked
final class FreshNames {
  /** A spelling returns after its entry has expired. */
  private static final long CYCLE_MILLIS = 32_000;

  /**
   * 128 spellings: all dialers of a process together look a name up four times a second at most.
   */
  private static final int MAX_LETTERS = 7;

  private FreshNames() {}

  static String spelling(String host, long nowMillis) {
    if (host.contains(":")) {
      return host; // an IPv6 address, perhaps with the name of an interface
    }
    int[] letters =
        IntStream.range(0, host.length())
            .filter(at -> host.charAt(at) < 128 && Character.isLetter(host.charAt(at)))
            .limit(MAX_LETTERS)
            .toArray();
    long turn = (Math.floorMod(nowMillis, CYCLE_MILLIS) << letters.length) / CYCLE_MILLIS;
    char[] name = host.toCharArray();
    for (int i = 0; i < letters.length; i++) {
      char letter = name[letters[i]];
      name[letters[i]] =
          (turn >> i & 1) == 0 ? Character.toLowerCase(letter) : Character.toUpperCase(letter);
    }
    return new String(name);
  }

  /** Java's own hosts file is matched by case, and with some C libraries the system's is too. */
  static InetAddress[] inHostsFile(String host) {
    HostsFileEntriesProvider file =
        HostsFileEntriesProvider.parser()
            .parseSilently(new File(System.getProperty("jdk.net.hosts.file", "/etc/hosts")));
    return Stream.of(file.ipv4Entries(), file.ipv6Entries())
        .flatMap(entries -> entries.getOrDefault(host.toLowerCase(Locale.ROOT), List.of()).stream())
        .toArray(InetAddress[]::new);
  }

  /** The address with the name as the operator wrote it, for the log. */
  static InetAddress named(String host, InetAddress address) {
    try {
      return address.isLinkLocalAddress()
              || !address.toString().regionMatches(true, 0, host, 0, host.length())
          ? address
          : InetAddress.getByAddress(host, address.getAddress());
    } catch (UnknownHostException e) {
      throw new IllegalStateException("an address has a valid length", e);
    }
  }
}
