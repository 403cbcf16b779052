package dev.lockstep.apps.diversity.feed;

import dev.lockstep.apps.diversity.pool.Value;
import java.util.Locale;
import org.jspecify.annotations.NullMarked;

/** The package of an entry in the list {@code affected} of an OSV record, in lower case. */
@NullMarked
record OsvEntry(String ecosystem, String name) {
  private static final String UBUNTU = "ubuntu:";
  private static final String PRO = "ubuntu:pro";

  static OsvEntry of(Value software) {
    return new OsvEntry(
        software.get("ecosystem").text().toLowerCase(Locale.ROOT),
        software.get("name").text().toLowerCase(Locale.ROOT));
  }

  /** Whether the pool's name is this ecosystem, or a shorter form like Ubuntu:24.04. */
  boolean isWithin(String pooled) {
    return ecosystem.startsWith(pooled)
        && (ecosystem.length() == pooled.length() || ecosystem.charAt(pooled.length()) == ':');
  }

  static boolean isUbuntuPro(String ecosystem) {
    return ecosystem.startsWith(PRO);
  }

  /**
   * The same package with or without Ubuntu Pro; for other distributions, this entry. Canonical
   * lists a flaw only where its fix goes, although both have the package.
   */
  OsvEntry twin() {
    if (!ecosystem.startsWith(UBUNTU)) {
      return this;
    }
    return new OsvEntry(
        isUbuntuPro(ecosystem)
            ? ecosystem.replace(PRO + ":", UBUNTU)
            : ecosystem.replace(UBUNTU, PRO + ":"),
        name);
  }
}
