package dev.lockstep.config;

import dev.lockstep.crypto.ClientAuthority;
import dev.lockstep.crypto.ClientKey;
import dev.lockstep.crypto.ClusterTrust;
import dev.lockstep.crypto.ManagerKey;
import dev.lockstep.crypto.Pem;
import dev.lockstep.crypto.SigningPublicKey;
import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.view.Names;
import dev.lockstep.protocol.view.View;
import dev.lockstep.protocol.view.ViewChange;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The owner of a replica, as the public file of {@code lockstep replica-keygen} describes it.
 *
 * <p>A group is managed by its owners if it has one manager for each member and n - f of them must
 * sign. The managers are then listed in the order of the members, and change with them.
 *
 * @param managerKey null in a file of an earlier release
 * @param organisation null in such a file too, and in one without a manager key
 * @param authority certifies the organisation's clients
 * @param sealingKey that of the organisation's {@link KeyRing}; or empty
 */
@NullMarked
public record Owner(
    ClusterConfig.Member replica,
    @Nullable Bytes managerKey,
    @Nullable String organisation,
    @Nullable X509Certificate authority,
    Bytes sealingKey) {
  static final String ORGANISATION = "organisation";
  static final String AUTHORITY = "authority";
  private static final String SEALING_KEY = "sealing-key";
  static final String MANAGER_KEY = "manager-key";

  /** Refuses a name or a key that no view could hold. */
  public Owner {
    if (organisation != null) {
      Names.checked(organisation, "an organisation");
    }
    if (authority != null) {
      ClientKey.of(authority.getPublicKey());
    }
  }

  /** One that names no organisation. */
  public Owner(ClusterConfig.Member replica, @Nullable Bytes managerKey) {
    this(replica, managerKey, null, null, Bytes.EMPTY);
  }

  /** The name of the organisation of an owner that has chosen none. */
  public static String defaultName(int replica) {
    return "owner-" + replica;
  }

  /** The name of its organisation. */
  public String name() {
    return organisation == null ? defaultName(replica.id()) : organisation;
  }

  /** Whether its organisation has another name than the {@link #defaultName}. */
  public boolean hasChosenName() {
    return !name().equals(defaultName(replica.id()));
  }

  /** Where the manager key of a replica's owner is, outside the folder that goes to a server. */
  public static Path folder(Path clusterFolder, int replica) {
    return clusterFolder.resolve("manager-" + replica);
  }

  /** As {@link #generateKeys}, for an organisation with the {@link #defaultName}. */
  public static void generateKey(Path clusterFolder, int replica, Path publicFile)
      throws IOException {
    generateKeys(clusterFolder, replica, defaultName(replica), publicFile);
  }

  /** Makes the owner's manager key and client authority, and adds both to the public file. */
  public static void generateKeys(
      Path clusterFolder, int replica, String organisation, Path publicFile) throws IOException {
    Path folder = Folders.createPrivate(folder(clusterFolder, replica));
    ManagerKey key = ManagerKey.generate();
    key.write(folder.resolve(ManagerFiles.KEY_FILE));
    ClientAuthority authority = ClientAuthority.generate(organisation);
    authority.write(Folders.createPrivate(folder.resolve(AUTHORITY)));
    Files.writeString(
        publicFile,
        "    %s: \"%s\"\n    %s: \"%s\"\n    # Proposals show it as %s.\n    %s: |\n%s"
            .formatted(
                MANAGER_KEY,
                new SigningPublicKey(key.publicKey()),
                ORGANISATION,
                organisation,
                ClusterTrust.identity(authority.certificate()),
                AUTHORITY,
                Pem.text(authority.certificate()).indent(6)),
        StandardOpenOption.APPEND);
  }

  /** Gives the organisation a new sealing key in its ring, and adds that to the public file. */
  public static void generateSealingKey(KeyRing ring, Path publicFile) throws IOException {
    Files.writeString(
        publicFile, "    " + sealingKeyLine(ring.newSealingKey()), StandardOpenOption.APPEND);
  }

  static String sealingKeyLine(Bytes key) {
    return "%s: \"%s\"\n".formatted(SEALING_KEY, HexFormat.of().formatHex(key.array()));
  }

  static Bytes sealingKeyIn(Section section) throws IOException {
    if (!section.has(SEALING_KEY)) {
      return Bytes.EMPTY;
    }
    String digits = section.unwrapped(SEALING_KEY);
    section.require(
        digits.matches("\\p{XDigit}{64}"), SEALING_KEY, digits, "64 hexadecimal digits");
    return new Bytes(HexFormat.of().parseHex(digits));
  }

  /**
   * Reads a public file, which may hold several replicas.
   *
   * @throws IOException with one sentence that names the file and what is wrong
   */
  public static List<Owner> read(Path file) throws IOException {
    return ClusterFile.readOwners(file);
  }

  /**
   * The managers of a new group with these owners.
   *
   * @throws IllegalArgumentException with one sentence
   */
  public static View.Managers asManagers(List<Owner> owners, int faults) {
    Map<Integer, Bytes> keys = new HashMap<>();
    owners.forEach(owner -> keys.put(owner.replica().id(), owner.managerKey()));
    return managers(
        owners.stream().map(each -> each.replica().id()).sorted().toList(), keys, faults);
  }

  /** The manager key of each member; empty unless the owners manage the group. */
  public static Map<Integer, Bytes> keysOf(View view) {
    Map<Integer, Bytes> keys = new TreeMap<>();
    View.Managers managers = view.managers();
    if (view.size() > 1
        && managers.keys().size() == view.size()
        && managers.needed() == view.size() - view.faults()) {
      for (int i = 0; i < view.size(); i++) {
        keys.put(view.members().get(i).replica(), managers.keys().get(i));
      }
    }
    return keys;
  }

  /**
   * The change with the managers that follow from its members, if the owners manage the group.
   *
   * @param newcomers the manager keys for replicas that become members
   * @throws IllegalArgumentException with one sentence if one is missing
   */
  public static ViewChange withManagers(
      View base, ViewChange change, Map<Integer, Bytes> newcomers) {
    Map<Integer, Bytes> current = keysOf(base);
    if (current.isEmpty() || !change.managers().equals(base.managers())) {
      return change;
    }
    Map<Integer, Bytes> keys = new HashMap<>(newcomers);
    keys.putAll(current);
    List<Integer> members = change.members().stream().map(View.Member::replica).toList();
    return change.withManagers(managers(members, keys, change.faults()));
  }

  private static View.Managers managers(
      List<Integer> members, Map<Integer, Bytes> keys, int faults) {
    List<Bytes> ordered = new ArrayList<>();
    for (int member : members) {
      Bytes key = keys.get(member);
      Rule.require(
          key != null,
          "the owners manage this group, so replica %d needs a public.yaml with a %s"
              .formatted(member, MANAGER_KEY));
      Rule.require(!ordered.contains(key), "replica " + member + " has another one's manager key");
      ordered.add(key);
    }
    // A group that is too small for its faults is refused later, with the better message.
    return new View.Managers(
        ordered, Math.min(members.size(), Math.max(1, members.size() - faults)));
  }
}
