package dev.lockstep.replica.execution;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.lockstep.api.Attesting;
import dev.lockstep.config.ClusterConfig;
import dev.lockstep.config.Durability;
import dev.lockstep.config.ReplicaSettings;
import dev.lockstep.crypto.NoteKey;
import dev.lockstep.crypto.SignedNote;
import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.bytes.Encoder;
import dev.lockstep.protocol.crypto.Signer;
import dev.lockstep.protocol.view.View;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/** Signs a service's statements with the replica's voting key, and keeps recent signatures. */
@NullMarked
public final class NoteSigner {
  private static final Pattern TOPIC = Pattern.compile("[A-Za-z0-9._-]{1,64}");
  private static final int MAX_KEPT = 256;

  private final String prefix;
  private final Signer signer;

  /** By the digest of the text, oldest first. */
  private final Map<Digest, Bytes> recent = new LinkedHashMap<>();

  public NoteSigner(Digest generation, Signer signer) {
    prefix = NoteKey.prefix(generation);
    this.signer = signer;
  }

  /** Whether such a replica signs notes. */
  public static boolean isAllowed(ClusterConfig cluster, ReplicaSettings settings) {
    return cluster.mode() == View.Mode.BYZANTINE
        && settings.durability() == Durability.DURABLE
        && settings.data().isPresent();
  }

  /**
   * The text of the note. It starts with a letter, while each statement of the protocol starts with
   * a length below 32, so neither can pass for the other. Any thread.
   *
   * @throws RuntimeException if the statement breaks the rules of the format
   */
  public byte[] text(Attesting.Statement statement) {
    if (!TOPIC.matcher(statement.topic()).matches()) {
      throw new IllegalArgumentException("a topic is 1 to 64 letters, digits, '.', '-' and '_'");
    }
    StringBuilder text = new StringBuilder(prefix).append(statement.topic()).append('\n');
    for (String line : statement.lines()) {
      if (line.isEmpty() || line.contains("\n")) {
        throw new IllegalArgumentException("a line of a statement is empty or has a line feed");
      }
      text.append(line).append('\n');
    }
    return new SignedNote(text.toString(), List.of()).text().getBytes(UTF_8);
  }

  /** Returns the signature, followed by the text. One thread at a time. */
  public byte[] sign(byte[] text) {
    Bytes signature = recent.computeIfAbsent(Digest.hash(text), any -> signer.sign(text));
    if (recent.size() > MAX_KEPT) {
      recent.remove(recent.keySet().iterator().next());
    }
    return new Encoder().raw(signature.array()).raw(text).toByteArray();
  }
}
