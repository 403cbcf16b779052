package dev.lockstep.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.lockstep.crypto.NoteKey;
import dev.lockstep.crypto.SignedNote;
import dev.lockstep.crypto.VerificationException;
import dev.lockstep.network.wire.DirectQuery;
import dev.lockstep.protocol.view.QuorumRule;
import dev.lockstep.protocol.view.QuorumSystem;
import dev.lockstep.protocol.view.View;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Collects equal statements from f+1 members of one view. On the proxy's loop. */
@NullMarked
final class Attestation implements DirectCalls.Goal<SignedNote> {
  private final KnownGroup group;

  /** The latest valid note of each replica, with its one signature. */
  private final Map<Integer, SignedNote> signed = new TreeMap<>();

  private final Set<Integer> refused = new HashSet<>();

  Attestation(KnownGroup group) {
    this.group = group;
  }

  @Override
  public boolean isAttestation() {
    return true;
  }

  /** Replicas that have signed are asked again only while the texts differ. */
  @Override
  public List<Integer> wanted(View view) {
    boolean differ = signed.values().stream().map(SignedNote::text).distinct().count() > 1;
    return view.members().stream()
        .map(View.Member::replica)
        .filter(member -> differ || !signed.containsKey(member))
        .toList();
  }

  @Override
  public @Nullable SignedNote onAnswer(
      View view, int replica, int replicaView, DirectQuery.Answer answer) {
    int needed = new QuorumSystem(view, QuorumRule.STANDARD).oneCorrect();
    refused.remove(replica);
    if (answer.status() == DirectQuery.Status.REFUSED) {
      refused.add(replica);
      if (view.size() - refused.stream().filter(view::contains).count() < needed) {
        throw DirectCalls.refusal(
            "the group refuses to attest; replica " + replica + " says: " + answer.reason());
      }
    }
    // A note of a view that is over would be refused by verifiers, so the proxy follows first.
    SignedNote note =
        answer.status() == DirectQuery.Status.ANSWERED && replicaView <= view.id()
            ? verified(replica, answer.payload())
            : null;
    if (note == null) {
      return null;
    }
    signed.put(replica, note);
    List<SignedNote.Signature> signatures =
        signed.entrySet().stream()
            .filter(each -> view.contains(each.getKey()))
            .filter(each -> each.getValue().text().equals(note.text()))
            .map(each -> each.getValue().signatures().get(0))
            .toList();
    return signatures.size() >= needed ? new SignedNote(note.text(), signatures) : null;
  }

  private @Nullable SignedNote verified(int replica, byte[] payload) {
    int length = payload.length - NoteKey.SIGNATURE_BYTES;
    NoteKey key = group.noteKeyOrNull(replica);
    if (key == null || length <= 0 || length > SignedNote.MAX_TEXT_BYTES) {
      return null;
    }
    String text = new String(payload, NoteKey.SIGNATURE_BYTES, length, UTF_8);
    SignedNote.Signature line = key.line(Arrays.copyOf(payload, NoteKey.SIGNATURE_BYTES));
    try {
      return key.verifies(text, line) ? new SignedNote(text, List.of(line)) : null;
    } catch (VerificationException malformed) {
      return null;
    }
  }
}
