package dev.lockstep.apps.diversity.pool;

import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Software in an image, named as a feed names it. All names are in lower case. */
@NullMarked
public sealed interface Part {
  /** The version in the image's current build, if the pool states it. */
  @Nullable String version();

  /**
   * A package of an OSV ecosystem.
   *
   * @param name null for all packages
   */
  record OsvPackage(String ecosystem, @Nullable String name, @Nullable String version)
      implements Part {
    @Override
    public String toString() {
      return ecosystem + (name == null ? "" : " " + name) + (version == null ? "" : " " + version);
    }
  }

  /**
   * A product in NVD.
   *
   * @param product the vendor and product fields of its CPE name, with a colon between them
   */
  record CpeProduct(String product, @Nullable String version) implements Part {
    @Override
    public String toString() {
      return version == null ? product : product + " " + version;
    }
  }
}
