package dev.lockstep.sql.server.state;

import dev.lockstep.config.Contact;
import dev.lockstep.crypto.SigningPublicKey;
import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.view.View;
import dev.lockstep.services.command.ByteReader;
import dev.lockstep.services.command.ByteWriter;
import dev.lockstep.services.command.RefusedException;
import dev.lockstep.services.command.Status;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/**
 * The replicas that vote. One of them is the master, and their signatures vouch for statements.
 *
 * @param keys by replica, its signing key; empty for a founder, which the configuration knows
 */
@NullMarked
public record Members(int faults, SortedMap<Integer, Bytes> keys) {
  /** Founders with the numbers from 0. */
  public static Members numbered(int replicas, int faults) {
    SortedMap<Integer, Bytes> keys = new TreeMap<>();
    IntStream.range(0, replicas).forEach(replica -> keys.put(replica, Bytes.EMPTY));
    return new Members(faults, keys);
  }

  public static Members of(View view) {
    SortedMap<Integer, Bytes> keys = new TreeMap<>();
    for (View.Member member : view.members()) {
      keys.put(member.replica(), keyOf(member));
    }
    return new Members(view.faults(), keys);
  }

  private static Bytes keyOf(View.Member member) {
    try {
      return Contact.decode(member).signingKey().raw();
    } catch (IllegalArgumentException e) {
      return Bytes.EMPTY; // a founder; or nonsense, and then no signature is valid
    }
  }

  public int size() {
    return keys.size();
  }

  /** The master in an epoch. */
  int master(long epoch) {
    return List.copyOf(keys.keySet()).get(Math.floorMod(epoch, size()));
  }

  public void write(ByteWriter out) {
    out.i32(faults).i32(size());
    keys.forEach((replica, key) -> out.i32(replica).bytes(key.array()));
  }

  public static Members read(ByteReader in) throws RefusedException {
    Members members = new Members(in.i32(), new TreeMap<>());
    for (int i = in.count(2 * Integer.BYTES); i > 0; i--) {
      members.keys.put(in.i32(), new Bytes(in.bytes(SigningPublicKey.BYTES)));
    }
    if (members.faults < 0 || members.faults >= members.size()) {
      throw new RefusedException(Status.MALFORMED, "The state has too few members.");
    }
    return members;
  }
}
