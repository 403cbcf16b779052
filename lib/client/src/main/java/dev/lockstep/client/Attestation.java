package dev.lockstep.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.lockstep.crypto.NoteKey;
import dev.lockstep.crypto.SignedNote;
import dev.lockstep.crypto.VerificationException;
import dev.lockstep.network.wire.DirectQuery;
import dev.lockstep.protocol.view.QuorumRule;
import dev.lockstep.protocol.view.QuorumSystem;
import dev.lockstep.protocol.view.View;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Collects equal statements from f+1 or more members of one view. On the proxy's loop. */
@NullMarked
final class Attestation implements DirectCalls.Goal<SignedNote> {
  /** A member that has let the others wait is not waited for again for so long. */
  private static final long SILENT_NANOS = TimeUnit.MINUTES.toNanos(1);

  private final KnownGroup group;
  private final long patienceNanos;
  private final Map<Integer, Long> silentSince;

  /** The text that enough members have signed, and since when. */
  private @Nullable String agreed;

  private long agreedAt;

  /** The latest valid note of each replica, with its one signature. */
  private final Map<Integer, SignedNote> signed = new TreeMap<>();

  private final OwnAccess access;
  private final Set<Integer> refused = new HashSet<>();

  /**
   * Waits so long for further members once f+1 have signed. All attestations of a proxy share
   * {@code silentSince}.
   */
  Attestation(
      KnownGroup group, Duration patience, Map<Integer, Long> silentSince, OwnAccess access) {
    this.access = access;
    patienceNanos = patience.toNanos();
    this.silentSince = silentSince;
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
    refused.remove(replica);
    if (answer.status() == DirectQuery.Status.REFUSED) {
      refused.add(replica);
      if (view.size() - refused.stream().filter(view::contains).count() < needed(view)) {
        throw Objects.requireNonNullElseGet(
            access.refusalIn(answer.payload()),
            () ->
                DirectCalls.refusal(
                    "the group refuses to attest; replica "
                        + replica
                        + " says: "
                        + answer.reason()));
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
    silentSince.remove(replica);
    if (!note.text().equals(agreed) && signatures(view, note.text()).size() >= needed(view)) {
      agreedAt = agreed == null ? System.nanoTime() : agreedAt;
      agreed = note.text();
    }
    return settle(view, false);
  }

  @Override
  public @Nullable SignedNote settle(View view, boolean isTimeUp) {
    if (agreed == null || signatures(view, agreed).size() < needed(view)) {
      return null;
    }
    long now = System.nanoTime();
    silentSince.values().removeIf(since -> now - since > SILENT_NANOS);
    List<Integer> awaited =
        view.members().stream()
            .map(View.Member::replica)
            .filter(id ->
                !signed.containsKey(id) && !refused.contains(id) && !silentSince.containsKey(id))
            .toList();
    if (!awaited.isEmpty() && !isTimeUp && now - agreedAt < patienceNanos) {
      return null;
    } else if (patienceNanos > 0) {
      awaited.forEach(id -> silentSince.put(id, now));
    }
    return new SignedNote(agreed, signatures(view, agreed));
  }

  private static int needed(View view) {
    return new QuorumSystem(view, QuorumRule.STANDARD).oneCorrect();
  }

  private List<SignedNote.Signature> signatures(View view, String text) {
    return signed.entrySet().stream()
        .filter(each -> view.contains(each.getKey()) && each.getValue().text().equals(text))
        .map(each -> each.getValue().signatures().get(0))
        .toList();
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
