package dev.lockstep.config;

import dev.lockstep.crypto.DurableMove;
import dev.lockstep.protocol.message.ClientId;
import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Clients that may not connect any more, although their certificates are in force: a file beside
 * {@code cluster.yaml}, with one identity in a line and what there is to say of it behind a hash.
 * It decides about connections only, never about what is valid, so replicas may know different ones
 * for a while. Safe for any thread.
 */
public final class RevokedClients {
  static final String FILE = "revoked-clients";

  /** Nobody, for ever. */
  public static final RevokedClients NONE = new RevokedClients(null);

  private static final Pattern ID = Pattern.compile("c([0-9a-f]{1,16})-([0-9a-f]{1,16})");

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

  static Set<ClientId> read(Path file) throws IOException {
    Set<ClientId> read = new HashSet<>();
    int number = 0;
    try {
      for (String line : Files.readAllLines(file)) {
        number++;
        String text = line.replaceFirst("#.*", "").strip();
        if (!text.isEmpty()) {
          int at = number;
          read.add(
              parse(text)
                  .orElseThrow(
                      () ->
                          new ConfigException(
                              file
                                  + ", line "
                                  + at
                                  + ": '"
                                  + text
                                  + "' is not a client identity like c12ab-34cd")));
        }
      }
    } catch (NoSuchFileException e) {
      return Set.of();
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

  /** Adds a line. */
  static void add(Path file, ClientId client, String name) throws IOException {
    if (!read(file).contains(client)) {
      Files.writeString(
          file,
          client + "  # " + name + "\n",
          StandardOpenOption.CREATE,
          StandardOpenOption.APPEND,
          StandardOpenOption.SYNC);
      DurableMove.syncFolder(file.toAbsolutePath().resolveSibling("."));
    }
  }
}
