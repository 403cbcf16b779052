package dev.lockstep.apps.diversity.version;

import java.util.Optional;
import java.util.regex.Pattern;
import org.apache.maven.artifact.versioning.ComparableVersion;
import org.jspecify.annotations.NullMarked;

/** The order of versions in an OSV ecosystem. */
@NullMarked
public enum VersionOrder {
  DPKG("(\\d+:\\d[A-Za-z0-9.+~:-]*|\\d[A-Za-z0-9.+~-]*)(?<!-)"),
  RPM("(\\d+:)?[\\w.+~^]*\\d[\\w.+~^]*(-[\\w.+~^]+)?"),
  APK("\\d+(\\.\\d+)*[a-z]?(_(alpha|beta|pre|rc|cvs|svn|git|hg|p)\\d*)*(~[0-9a-f]+)?(-r\\d+)?"),
  MAVEN("[\\w.+-]*\\d[\\w.+-]*");

  private static final int MAX_LENGTH = 200;

  private final Pattern syntax;

  VersionOrder(String syntax) {
    this.syntax = Pattern.compile(syntax);
  }

  /** The order for an ecosystem in lower case, like {@code debian:12}, if it is known. */
  public static Optional<VersionOrder> of(String ecosystem) {
    return Optional.ofNullable(
        switch (ecosystem.split(":", 2)[0]) {
          case "debian", "ubuntu" -> DPKG;
          case "almalinux", "mageia", "openeuler", "opensuse", "red hat", "rocky linux", "suse" ->
              RPM;
          case "alpine", "chainguard", "wolfi" -> APK;
          case "maven" -> MAVEN;
          default -> null;
        });
  }

  public boolean isValid(String version) {
    return version.length() <= MAX_LENGTH && syntax.matcher(version).matches();
  }

  /** Compares two valid versions. */
  public int compare(String a, String b) {
    return switch (this) {
      case DPKG -> PackageVersions.compareDpkg(a, b);
      case RPM -> PackageVersions.compareRpm(a, b);
      case APK -> PackageVersions.compareApk(a, b);
      case MAVEN -> new ComparableVersion(a).compareTo(new ComparableVersion(b));
    };
  }
}
