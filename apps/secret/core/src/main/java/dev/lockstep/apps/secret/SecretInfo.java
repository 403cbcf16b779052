package dev.lockstep.apps.secret;

import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.message.ClientId;
import dev.lockstep.services.command.ByteReader;
import dev.lockstep.services.command.ByteWriter;
import dev.lockstep.services.command.RefusedException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.UUID;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/**
 * What a client with the right to list may know of a secret.
 *
 * @param version rises with each write, also across a deletion
 * @param threshold how many shares give the value; 0 if the secret is deleted
 * @param holders the replicas that have a share
 * @param owners may read, write, delete, grant and revoke
 * @param readers may only read
 */
@NullMarked
public record SecretInfo(
    String name,
    long version,
    int valueBytes,
    int threshold,
    List<Integer> holders,
    List<UUID> owners,
    List<UUID> readers) {
  /** With one share, each member could read alone. */
  public static final int LEAST_THRESHOLD = 2;

  static final int MAX_NAME_BYTES = 200;
  static final int MAX_CLIENTS = 256;
  private static final Pattern NAME =
      Pattern.compile("[A-Za-z0-9][A-Za-z0-9._/-]{0," + (MAX_NAME_BYTES - 1) + "}");

  /** Sorts the clients, and takes the owners from the readers. */
  public SecretInfo {
    holders = List.copyOf(holders);
    owners = owners.stream().distinct().sorted().toList();
    List<UUID> owning = owners;
    readers = readers.stream().filter(each -> !owning.contains(each)).distinct().sorted().toList();
  }

  static boolean isName(String name) {
    return NAME.matcher(name).matches();
  }

  public boolean isDeleted() {
    return threshold == 0;
  }

  /** How many of these members have a share. */
  public int sharesAmong(Collection<Integer> members) {
    return (int) holders.stream().filter(members::contains).count();
  }

  /** Whether it has an owner that is not among a view's revoked identities. */
  public boolean hasOwnerOutside(Collection<Bytes> revoked) {
    return owners.stream()
        .anyMatch(each ->
            !revoked.contains(
                new ClientId(each.getMostSignificantBits(), each.getLeastSignificantBits())
                    .bytes()));
  }

  boolean mayRead(UUID client) {
    return owners.contains(client) || readers.contains(client);
  }

  SecretInfo with(List<UUID> newOwners, List<UUID> newReaders) {
    return new SecretInfo(name, version, valueBytes, threshold, holders, newOwners, newReaders);
  }

  ByteWriter writeTo(ByteWriter out) {
    out.text(name).i64(version).i32(valueBytes).i32(threshold).i32(holders.size());
    holders.forEach(out::i32);
    return writeClients(writeClients(out, owners), readers);
  }

  static SecretInfo read(ByteReader in) throws RefusedException {
    String name = in.string(MAX_NAME_BYTES);
    long version = in.i64();
    int valueBytes = in.i32();
    int threshold = in.i32();
    List<Integer> holders = new ArrayList<>();
    for (int left = in.count(Integer.BYTES); left > 0; left--) {
      holders.add(in.i32());
    }
    return new SecretInfo(
        name, version, valueBytes, threshold, holders, readClients(in), readClients(in));
  }

  static ByteWriter writeClients(ByteWriter out, List<UUID> clients) {
    out.i32(clients.size());
    clients.forEach(out::client);
    return out;
  }

  static List<UUID> readClients(ByteReader in) throws RefusedException {
    List<UUID> clients = new ArrayList<>();
    for (int left = in.count(2 * Long.BYTES); left > 0; left--) {
      clients.add(in.client());
    }
    return clients;
  }
}
