package dev.lockstep.apps.diversity.pool;

import com.fasterxml.jackson.core.JacksonException;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.lockstep.crypto.DurableMove;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * What {@code rotate} has done, in a file beside the pool file. The pool file itself is never
 * rewritten.
 *
 * @param cluster the id of the group; null before the first rotation
 * @param nextId no replica was started with this id or a higher one
 * @param done the replacements that the group has made, oldest first
 * @param pending the replacement in progress
 */
@NullMarked
public record Journal(
    @Nullable String cluster, int nextId, List<Replacement> done, @Nullable Pending pending) {
  private static final int VERSION = 1;

  /** One build of an image on one replica. */
  public record Installation(int replica, String image, LocalDate built) {}

  /** A replica takes the place of another one. */
  public record Replacement(Installation old, Installation fresh, Instant at) {}

  /** How far a replacement has come. The group's view tells the rest. */
  public enum Step {
    /** The start program may have run. */
    STARTING,
    /** The new replica's public file is stored. */
    JOINING,
    /** The group has changed, and the old replica is still to be stopped. */
    STOPPING,
    /** The new replica is to be removed and stopped. */
    UNDOING
  }

  /** An unfinished replacement. */
  public record Pending(Replacement replacement, Step step) {}

  /** The replicas of the pool file, after the replacements that apply to them. */
  public List<Member> members(Pool pool) throws IOException {
    Map<Integer, Member> members = new TreeMap<>();
    pool.listed().forEach(member -> members.put(member.id(), member));
    Map<Integer, Replacement> added = new TreeMap<>();
    for (Replacement each : done) {
      int old = each.old().replica();
      if (members.remove(old) != null || added.remove(old) != null) {
        added.put(each.fresh().replica(), each);
      }
    }
    for (Replacement each : added.values()) {
      Installation fresh = each.fresh();
      Optional<Image> image = pool.image(fresh.image());
      if (image.isEmpty()) {
        throw new IOException(
            "%s has no image %s, but replica %d runs it according to %s"
                .formatted(pool.file(), fresh.image(), fresh.replica(), file(pool)));
      }
      LocalDate since = LocalDate.ofInstant(each.at(), ZoneOffset.UTC);
      members.put(fresh.replica(), new Member(fresh.replica(), image.get(), fresh.built(), since));
    }
    return List.copyOf(members.values());
  }

  /** Whether this build of the image was removed from the group. */
  public boolean isQuarantined(Image image) {
    return done.stream()
        .map(Replacement::old)
        .anyMatch(old -> old.image().equals(image.id()) && !image.built().isAfter(old.built()));
  }

  /** The same journal with a new replacement in progress. */
  public Journal begin(String group, Replacement replacement) {
    return new Journal(
        group, replacement.fresh().replica() + 1, done, new Pending(replacement, Step.STARTING));
  }

  /** The same journal at another step. {@link Step#STOPPING} also records the replacement. */
  public Journal at(Step step, Replacement replacement) {
    List<Replacement> all = new ArrayList<>(done);
    if (step == Step.STOPPING) {
      all.add(replacement);
    }
    return new Journal(cluster, nextId, all, new Pending(replacement, step));
  }

  /** The same journal with nothing in progress. */
  public Journal idle() {
    return new Journal(cluster, nextId, done, null);
  }

  public static Path file(Pool pool) {
    return pool.sibling("journal");
  }

  /** Reads the pool's journal, which is empty if there is no file. */
  public static Journal read(Pool pool) throws IOException {
    Path file = file(pool);
    try {
      Value top = new Value(new ObjectMapper().readTree(Files.readAllBytes(file)));
      if (top.get("version").count() != VERSION) {
        throw top.get("version").mustBe(VERSION + "; use the release that wrote it");
      }
      return new Journal(
          top.get("cluster").text(),
          top.get("next_id").count(),
          top.get("done").list().stream().map(Journal::replacement).toList(),
          top.get("pending").optional(Journal::pendingOf).orElse(null));
    } catch (NoSuchFileException e) {
      return new Journal(null, 0, List.of(), null);
    } catch (JacksonException e) {
      throw new IOException(
          file + " is damaged: " + InvalidValue.printable(e.getOriginalMessage()), e);
    } catch (InvalidValue | DateTimeException e) {
      throw new IOException(file + " cannot be read: " + e.getMessage(), e);
    }
  }

  private static Pending pendingOf(Value value) {
    for (Step step : Step.values()) {
      if (step.name().equals(value.get("step").text())) {
        return new Pending(replacement(value), step);
      }
    }
    throw value.get("step").mustBe("one of " + Arrays.toString(Step.values()));
  }

  private static Replacement replacement(Value value) {
    return new Replacement(
        installation(value.get("old")),
        installation(value.get("new")),
        Instant.parse(value.get("at").text()));
  }

  private static Installation installation(Value value) {
    return new Installation(
        value.get("replica").count(), value.get("image").text(), value.get("built").date());
  }

  /** Replaces the file, so that a crash leaves either the old content or the new one. */
  public void write(Pool pool) throws IOException {
    ObjectNode top = JsonNodeFactory.instance.objectNode();
    top.put("version", VERSION).put("cluster", cluster).put("next_id", nextId);
    ArrayNode list = top.putArray("done");
    done.forEach(each -> put(list.addObject(), each));
    if (pending != null) {
      put(top.putObject("pending").put("step", pending.step().name()), pending.replacement());
    }
    // Only its owner can read a temporary file. The journal tells which replica has which flaws.
    Path next =
        Files.createTempFile(file(pool).toAbsolutePath().resolveSibling(""), ".journal-", ".tmp");
    try {
      DurableMove.replace(Files.writeString(next, top.toPrettyString() + "\n"), file(pool));
    } finally {
      Files.deleteIfExists(next);
    }
  }

  /** Makes the content of a file durable, before a journal entry relies on it. */
  public static void sync(Path file) throws IOException {
    try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
      channel.force(true);
    }
  }

  private static void put(ObjectNode node, Replacement replacement) {
    put(node.putObject("old"), replacement.old());
    put(node.putObject("new"), replacement.fresh());
    node.put("at", replacement.at().toString());
  }

  private static void put(ObjectNode node, Installation installation) {
    node.put("replica", installation.replica())
        .put("image", installation.image())
        .put("built", installation.built().toString());
  }
}
