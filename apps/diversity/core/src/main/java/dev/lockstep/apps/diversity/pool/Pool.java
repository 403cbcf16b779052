package dev.lockstep.apps.diversity.pool;

import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The content of {@code pool.yaml}.
 *
 * @param listed the replicas as the file lists them; {@link Journal#members} has the current ones
 * @param threshold the risk at which a replica is replaced
 * @param minScore flaws with a lower CVSS score need no action
 * @param accepted by the flaw's id, which is compared without regard to case
 * @param maxAge null if replicas are not replaced because of their age
 * @param programs the command lines of {@code start}, {@code join} and {@code stop}, if given
 */
@NullMarked
public record Pool(
    Path file,
    List<Image> images,
    List<Member> listed,
    int faults,
    double threshold,
    double minScore,
    Map<String, Acceptance> accepted,
    @Nullable Duration maxAge,
    Duration minInterval,
    Map<String, List<String>> programs) {

  /** The parts that all images have. No choice of images avoids their flaws. */
  public Set<Part> commonParts() {
    Set<Part> common = new LinkedHashSet<>(images.size() > 1 ? images.get(0).parts() : Set.of());
    images.forEach(image -> common.retainAll(image.parts()));
    return common;
  }

  public Optional<Image> image(String id) {
    return images.stream().filter(image -> image.id().equals(id)).findFirst();
  }

  /** A file beside the pool file: {@code pool.journal} for the extension {@code journal}. */
  public Path sibling(String extension) {
    String name = String.valueOf(file.getFileName()).replaceFirst("\\.ya?ml$", "");
    return file.resolveSibling(name + "." + extension);
  }
}
