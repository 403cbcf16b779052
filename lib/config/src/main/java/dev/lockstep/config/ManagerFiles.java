package dev.lockstep.config;

import dev.lockstep.crypto.ManagerKey;
import dev.lockstep.crypto.SigningPublicKey;
import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.view.RulesVersion;
import dev.lockstep.protocol.view.View;
import dev.lockstep.protocol.view.ViewChange;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The folders and public files of manager keys. */
@NullMarked
public final class ManagerFiles {
  static final String KEY_FILE = "key.pem";

  private static final Pattern KEY = Pattern.compile("\\p{XDigit}{64}");

  private ManagerFiles() {}

  /**
   * Makes a key in {@code manager-NAME/}, and returns its public file.
   *
   * @throws IOException with one sentence; nothing that exists is overwritten
   */
  public static Path generate(Path clusterFolder, String name) throws IOException {
    if (!ClusterConfig.NAME.matcher(name).matches()) {
      throw new ConfigException(
          "'" + name + "' is not a valid name; use 1 to 40 letters, digits, '.', '-' and '_'");
    }
    Path folder = clusterFolder.resolve("manager-" + name);
    if (Files.exists(folder, LinkOption.NOFOLLOW_LINKS)) {
      throw new ConfigException(
          folder + " exists already and keys are never overwritten; choose another name");
    }
    ManagerKey key = ManagerKey.generate();
    key.write(Folders.createPrivate(folder).resolve(KEY_FILE));
    Path file = folder.resolve(ClusterDirectory.MEMBER_FILE);
    DurableFile.write(
        file,
        "# A manager of a Lockstep group. Public.\n%s: \"%s\"\n"
            .formatted(Owner.MANAGER_KEY, new SigningPublicKey(key.publicKey())));
    return file;
  }

  /** The keys in {@code manager/}, in all {@code manager-N/}, and those of {@link #generate}. */
  static List<ManagerKey> keysIn(Path clusterFolder) throws IOException {
    List<Path> files = new ArrayList<>();
    try (Stream<Path> folders = Files.list(clusterFolder)) {
      for (Path folder : folders.sorted().toList()) {
        String pattern =
            Files.exists(folder.resolve(ClusterDirectory.MEMBER_FILE))
                ? "manager(-.+)?"
                : "manager(-\\d+)?";
        if (String.valueOf(folder.getFileName()).matches(pattern)
            && Files.exists(folder.resolve(KEY_FILE))) {
          files.add(folder.resolve(KEY_FILE));
        }
      }
    }
    Set<ManagerKey> keys = new LinkedHashSet<>();
    for (Path file : files) {
      try {
        keys.add(ManagerKey.load(file));
      } catch (IOException e) {
        if (files.size() == 1) {
          throw e;
        }
        throw new ConfigException(
            e.getMessage() + ". If that key is no longer used, move its folder away", e);
      }
    }
    return List.copyOf(keys);
  }

  /**
   * Reads a manager's public key.
   *
   * @param source 64 hex digits, or the public file of a manager or of an owner's replica
   * @throws IOException with one sentence that names the source and what is wrong
   */
  public static Bytes publicKey(String source) throws IOException {
    if (KEY.matcher(source).matches()) {
      try {
        return SigningPublicKey.parse(source).raw();
      } catch (IllegalArgumentException e) {
        throw new ConfigException(source + " is not a manager's key: " + e.getMessage(), e);
      }
    }
    Path file = Path.of(source);
    Section top = Section.read(file, RulesVersion.NEWEST);
    if (!top.has("replicas")) {
      Bytes key = top.parsed(Owner.MANAGER_KEY, ClusterFile::publicKey).raw();
      top.end();
      return key;
    }
    List<Owner> owners = Owner.read(file);
    Bytes key = owners.size() == 1 ? owners.get(0).managerKey() : null;
    if (key == null) {
      throw new ConfigException(file + " must name exactly one " + Owner.MANAGER_KEY);
    }
    return key;
  }

  /**
   * Refuses the public file of a member whose owner has replaced the manager key in it. That file
   * is never rewritten, so it would bring back a key that may be stolen.
   *
   * @param sources as for {@link #publicKey}
   */
  public static void requireNoneReplaced(List<String> sources, View view) throws IOException {
    for (String source : sources) {
      if (KEY.matcher(source).matches() || !Section.isKeyOf(Path.of(source), "replicas")) {
        continue;
      }
      for (Owner owner : Owner.read(Path.of(source))) {
        int id = owner.replica().id();
        Bytes key = owner.managerKey();
        if (key != null
            && Owner.keysOf(view).containsKey(id)
            && !view.managers().keys().contains(key)) {
          throw new ConfigException(
              ("%s names a manager key that the owner of replica %d has replaced; give the"
                      + " public.yaml that 'lockstep manager-keygen' wrote, or the key itself")
                  .formatted(source, id));
        }
      }
    }
  }

  /**
   * The managers with these {@linkplain #publicKey keys}.
   *
   * @param needed null for the only manager, or for all but f if each member has one
   * @throws IOException with one sentence
   */
  public static View.Managers managers(
      List<String> sources, @Nullable Integer needed, ViewChange group) throws IOException {
    List<Bytes> keys = new ArrayList<>();
    for (String source : sources) {
      Bytes key = publicKey(source);
      if (keys.contains(key)) {
        throw new ConfigException(source + " names a key that is given twice");
      }
      keys.add(key);
    }
    if (needed == null && keys.size() > 1 && keys.size() != group.members().size()) {
      throw new ConfigException(
          "say with --needed how many of the " + keys.size() + " managers must approve a change");
    }
    try {
      return new View.Managers(
          keys, needed != null ? needed : Math.max(1, keys.size() - group.faults()));
    } catch (IllegalArgumentException e) {
      throw new ConfigException(String.valueOf(e.getMessage()), e);
    }
  }
}
