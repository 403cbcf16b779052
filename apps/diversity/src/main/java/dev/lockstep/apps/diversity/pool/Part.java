package dev.lockstep.apps.diversity.pool;

import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Software in an image, named as a feed names it. All names are in lower case. */
@NullMarked
public sealed interface Part {
  /**
   * A package of an OSV ecosystem.
   *
   * @param name null for all packages
   */
  record OsvPackage(String ecosystem, @Nullable String name) implements Part {
    @Override
    public String toString() {
      return name == null ? ecosystem : ecosystem + " " + name;
    }
  }

  /**
   * A product in NVD.
   *
   * @param product the vendor and product fields of its CPE name, with a colon between them
   * @param version null for all versions
   */
  record CpeProduct(String product, @Nullable String version) implements Part {
    @Override
    public String toString() {
      return version == null ? product : product + " " + version;
    }
  }
}
