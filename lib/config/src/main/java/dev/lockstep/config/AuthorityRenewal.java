package dev.lockstep.config;

import dev.lockstep.crypto.ClientAuthority;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** Adds a client authority to a cluster's folder. The previous one's key is not needed. */
@NullMarked
final class AuthorityRenewal {
  private AuthorityRenewal() {}

  /** Returns the name that the previous authority's folder has now, if it was here. */
  static Path run(ClusterDirectory directory, Path folder) throws IOException {
    ClusterRules.requireAuthority(directory.cluster(), directory.clusterFile());
    Path old =
        Stream.iterate(1, number -> number + 1)
            .map(number -> Path.of(folder + "-" + number))
            .filter(each -> !Files.exists(each, LinkOption.NOFOLLOW_LINKS))
            .findFirst()
            .orElseThrow();
    ClientAuthority fresh = ClientAuthority.generate("client-authority");
    List<X509Certificate> all = new ArrayList<>(directory.cluster().clientAuthorities());
    all.add(fresh.certificate());
    ClusterConfig changed = ClusterCopies.withReplacedAuthorities(directory.cluster(), all);
    if (Files.exists(folder, LinkOption.NOFOLLOW_LINKS)) {
      Files.move(folder, old);
    }
    fresh.write(Folders.createPrivate(folder));
    directory.with(changed);
    return old;
  }
}
