package dev.lockstep.replica;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Properties;
import org.jspecify.annotations.NullMarked;

/** Which release of Lockstep is running. */
@NullMarked
public final class BuildInfo {
  private static final String UNKNOWN = "unknown";
  private static final Properties BUILD = read();

  private BuildInfo() {}

  /** The version of the Maven artifacts, such as {@code 0.4.0}. */
  public static String version() {
    return value("version");
  }

  /** The abbreviated Git commit, or {@code unknown} if the build had no Git repository. */
  public static String commit() {
    return value("commit");
  }

  /** Both, such as {@code 0.4.0 (commit 1a2b3c4d)}. */
  public static String description() {
    return version() + " (commit " + commit() + ")";
  }

  /** Maven leaves the placeholder of a property that has no value. */
  private static String value(String key) {
    String value = BUILD.getProperty(key, UNKNOWN);
    return value.startsWith("${") ? UNKNOWN : value;
  }

  private static Properties read() {
    Properties build = new Properties();
    try (InputStream in = BuildInfo.class.getResourceAsStream("build.properties")) {
      if (in != null) {
        build.load(in);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return build;
  }
}
