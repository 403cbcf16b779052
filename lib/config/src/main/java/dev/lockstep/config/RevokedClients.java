package dev.lockstep.config;

import dev.lockstep.crypto.DurableMove;
import dev.lockstep.protocol.message.ClientId;
import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Clients that may not connect any more, although their certificates are in force: a file beside
 * {@code cluster.yaml}, with one identity in a line and what there is to say of it behind a hash.
 * Replicas add the clients that organisations revoke, and a restore carries all into its view.
 * Until then it decides about connections only, never about what is valid, so replicas may know
 * different ones for a while. Safe for any thread.
 */
public final class RevokedClients {
  public static final String FILE = "revoked-clients";

  /** Nobody, for ever. */
  public static final RevokedClients NONE = new RevokedClients(null);

  private static final Pattern ID = Pattern.compile("c([0-9a-f]{1,16})-([0-9a-f]{1,16})");

  private static final String OWNER = " revoked by ";

  private final Path fileOrNull;
  private volatile Set<ClientId> revoked = Set.of();

  private RevokedClients(Path fileOrNull) {
    this.fileOrNull = fileOrNull;
  }

  /**
   * Reads a file, which need not be there.
   *
   * @throws IOException with one sentence that names the file and the line
   */
  static RevokedClients of(Path file) throws IOException {
    RevokedClients clients = new RevokedClients(file);
    clients.refresh();
    return clients;
  }

  /** As of the last look at the file. */
  public boolean contains(ClientId client) {
    return revoked.contains(client);
  }

  /**
   * Looks at the file again. If it cannot be read, nothing changes.
   *
   * @return whether something was added
   * @throws IOException with one sentence that names the file and the line
   */
  public boolean refresh() throws IOException {
    if (fileOrNull == null) {
      return false;
    }
    Set<ClientId> before = revoked;
    revoked = read(fileOrNull);
    return !before.containsAll(revoked);
  }

  /** The identities in a file, which need not be there. */
  public static Set<ClientId> read(Path file) throws IOException {
    return readWithOwners(file).keySet();
  }

  /** What the line of a client says that its organisation has revoked. */
  public static String remark(ClientId client, String organisation) {
    return client + OWNER + organisation;
  }

  /** The identities in their order, each with the organisation that has revoked it, or "". */
  public static Map<ClientId, String> readWithOwners(Path file) throws IOException {
    Map<ClientId, String> read = new LinkedHashMap<>();
    int number = 0;
    try {
      for (String line : Files.readAllLines(file)) {
        number++;
        String text = line.replaceFirst("#.*", "").strip();
        if (!text.isEmpty()) {
          int at = number;
          int owner = line.lastIndexOf(OWNER);
          read.put(
              parse(text)
                  .orElseThrow(() ->
                      new ConfigException(
                          file
                              + ", line "
                              + at
                              + ": '"
                              + text
                              + "' is not a client identity like c12ab-34cd")),
              owner < 0 ? "" : line.substring(owner + OWNER.length()));
        }
      }
    } catch (NoSuchFileException e) {
      return Map.of();
    } catch (CharacterCodingException e) {
      throw new ConfigException(file + " is not valid UTF-8", e);
    }
    return read;
  }

  /** The identity, if the text is one as logs and commands show it. */
  public static Optional<ClientId> parse(String text) {
    // The same identity as the first 32 hex digits of the SHA-256 of its key.
    Matcher matcher = ID.matcher(text.replaceFirst("^([0-9a-f]{16})([0-9a-f]{16})$", "c$1-$2"));
    return matcher.matches()
        ? Optional.of(
            new ClientId(
                Long.parseUnsignedLong(matcher.group(1), 16),
                Long.parseUnsignedLong(matcher.group(2), 16)))
        : Optional.empty();
  }

  /**
   * Adds a line for each of these that the file lacks, so that a restore here finds them. Makes the
   * file also if there are none, because a restore takes a missing one for lost.
   *
   * @param ordered the identities that organisations have revoked, with a remark on each
   */
  public void keep(Map<ClientId, String> ordered) throws IOException {
    if (fileOrNull != null
        && !(Files.exists(fileOrNull) && revoked.containsAll(ordered.keySet()))) {
      add(fileOrNull, ordered);
      refresh();
    }
  }

  /** Adds a line for each identity that the file lacks. */
  static void add(Path file, Map<ClientId, String> remarks) throws IOException {
    Set<ClientId> known = read(file);
    String lines =
        remarks.entrySet().stream()
            .filter(each -> !known.contains(each.getKey()))
            .map(each -> each.getKey() + "  # " + each.getValue() + "\n")
            .collect(Collectors.joining());
    if (!lines.isEmpty() || !Files.exists(file)) {
      boolean isOpenLine = Files.exists(file) && !("\n" + Files.readString(file)).endsWith("\n");
      Files.writeString(
          file,
          (isOpenLine ? "\n" : "") + lines,
          StandardOpenOption.CREATE,
          StandardOpenOption.APPEND,
          StandardOpenOption.SYNC);
      DurableMove.syncFolder(file.toAbsolutePath().resolveSibling("."));
    }
  }
}
