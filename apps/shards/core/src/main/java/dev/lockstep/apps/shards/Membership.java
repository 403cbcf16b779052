package dev.lockstep.apps.shards;

import dev.lockstep.config.Trust;
import dev.lockstep.crypto.SignedNote;
import dev.lockstep.crypto.VerificationException;
import dev.lockstep.services.command.ByteReader;
import dev.lockstep.services.command.ByteWriter;
import dev.lockstep.services.command.RefusedException;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.NullMarked;

/** Replicated state: which store a group belongs to, and whose attestations it believes. */
@NullMarked
final class Membership {
  private static final int MAX_NOTE_BYTES = 2 * SignedNote.MAX_TEXT_BYTES;

  private Identity identity = Identity.NONE;
  private final SortedMap<String, Trust> peers = new TreeMap<>();

  Identity identity() {
    return identity;
  }

  List<GroupStatus.Peer> peers() {
    List<GroupStatus.Peer> all = new ArrayList<>();
    peers.forEach(
        (name, trust) -> all.add(new GroupStatus.Peer(name, trust.prefix(), trust.view().id())));
    return all;
  }

  /**
   * What the managers sign. It names the caller, because a restore sets the serial back and anybody
   * who saw an approval could otherwise use it again.
   */
  static byte[] statement(Operation operation, long serial, UUID caller, byte[] fields) {
    return operation.with(out ->
        out.i64(serial + 1)
            .i64(caller.getMostSignificantBits())
            .i64(caller.getLeastSignificantBits())
            .bytes(fields));
  }

  /** Counts an approved command, and records what it changed. */
  void advance(long store, String name, String generation, UUID mover) {
    identity = new Identity(store, name, generation, identity.serial() + 1, mover);
  }

  /** Believes a group from now on. Only a restored group gets a trust unrelated to its last one. */
  void introduce(String name, byte[] encoded) throws RefusedException {
    Wire.require(Wire.isName(name) && !name.equals(identity.name()), "that is not another group");
    Trust known = peers.get(name);
    try {
      Trust given = Trust.decode(encoded);
      boolean continues = known != null && known.prefix().equals(given.prefix());
      peers.put(name, known != null && continues ? known.updatedBy(given) : given);
    } catch (VerificationException e) {
      throw Wire.refusal(e.getMessage());
    }
  }

  /** Adds the views that follow from the known ones. */
  void updateViews(String name, byte[] encoded) throws RefusedException {
    try {
      peers.put(name, trustOf(name).updatedBy(Trust.decode(encoded)));
    } catch (VerificationException e) {
      throw Wire.refusal("the views of group " + name + " are not accepted: " + e.getMessage());
    }
  }

  Trust trustOf(String name) throws RefusedException {
    Trust trust = peers.get(name);
    if (trust == null) {
      throw Wire.refusal("it does not know group " + name + "; run 'lockstep shards init' again");
    }
    return trust;
  }

  static String readNote(ByteReader in) throws RefusedException {
    return in.string(MAX_NOTE_BYTES);
  }

  /**
   * Checks that a group attested exactly these lines. The signatures come last, as they cost most.
   */
  void requireAttested(String group, String text, String topic, List<String> lines)
      throws RefusedException {
    Trust trust = trustOf(group);
    try {
      SignedNote note = SignedNote.parse(text);
      List<String> stated = note.lines();
      Wire.require(
          stated.subList(1, stated.size()).equals(lines),
          "the attestation is for another slice or other data");
      Wire.require(
          note.signatures().size() <= trust.view().size(),
          "the attestation has more signatures than its group has members");
      trust.verify(note, topic);
    } catch (VerificationException e) {
      throw Wire.refusal("the attestation of group " + group + " is not valid: " + e.getMessage());
    }
  }

  void writeTo(ByteWriter out) {
    identity.writeTo(out);
    Wire.list(
        out,
        peers.entrySet(),
        (peer, to) -> to.text(peer.getKey()).bytes(peer.getValue().encode()));
  }

  void restore(ByteReader in) throws RefusedException {
    identity = Identity.read(in);
    peers.clear();
    for (int left = in.count(Integer.BYTES); left > 0; left--) {
      introduce(Wire.name(in), in.bytes(Wire.ANY));
    }
  }
}
