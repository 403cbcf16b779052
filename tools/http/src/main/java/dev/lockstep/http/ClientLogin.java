package dev.lockstep.http;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/**
 * A client folder with whose key a gateway or a front acts, for callers who know its secret.
 *
 * @param name {@code shop} for the folder {@code client-shop}, and otherwise the folder's own
 */
@NullMarked
public record ClientLogin(String name, Path folder, String secret) {
  /** The option that names further folders, in each command that serves logins. */
  public static final String OPTION = "--client";

  /** Where a server keeps its secrets. */
  @FunctionalInterface
  public interface Secrets {
    /** The first folder is the command's own, whose secret an option may give. */
    String of(Path folder, boolean isFirst) throws IOException;
  }

  /**
   * The logins of these folders, in their order, for callers who send only the secret.
   *
   * @throws IOException with one sentence, if one's secret would open another's folder
   */
  public static List<ClientLogin> of(List<Path> folders, Secrets secrets) throws IOException {
    List<ClientLogin> logins = new ArrayList<>();
    Map<String, Path> known = new HashMap<>();
    for (Path folder : folders) {
      String secret = secrets.of(folder, logins.isEmpty());
      Path other = known.put(secret, folder);
      if (other != null) {
        throw new IOException(
            other + " and " + folder + " have the same secret; each client needs its own");
      }
      logins.add(new ClientLogin(nameOf(folder), folder, secret));
    }
    return logins;
  }

  /** The same for callers who also send the name, which must then differ too. */
  public static List<ClientLogin> named(List<Path> folders, Secrets secrets) throws IOException {
    Map<String, Path> known = new HashMap<>();
    for (Path folder : folders) {
      Path other = known.put(nameOf(folder), folder);
      if (other != null) {
        throw new IOException(
            "%s and %s would both be the user '%s'; give each client once, in a folder client-NAME"
                .formatted(other, folder, nameOf(folder)));
      }
    }
    return of(folders, secrets);
  }

  private static String nameOf(Path folder) {
    return String.valueOf(folder.toAbsolutePath().normalize().getFileName())
        .replaceFirst("^client-(?=.)", "");
  }

  @Override
  public String toString() {
    return name + " in " + folder;
  }
}
