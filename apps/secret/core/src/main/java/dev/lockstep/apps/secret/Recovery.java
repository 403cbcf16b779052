package dev.lockstep.apps.secret;

import dev.lockstep.api.ServiceHost;
import dev.lockstep.crypto.Hpke;
import dev.lockstep.crypto.ReplicaCredentials;
import dev.lockstep.services.command.RefusedException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/**
 * Opens one secret of a backup with the signing keys of its holders. They have that power anyway,
 * and it leaves no record.
 */
@NullMarked
public final class Recovery {
  /** The length of a recipient's private key, which is random bytes, and of its public key. */
  public static final int KEY_BYTES = Hpke.KEY_BYTES;

  private final SecretInfo info;
  private final Envelope envelope;
  private final Binding binding;
  private final Map<Integer, byte[]> shares = new TreeMap<>();

  /**
   * Takes the secret from the host of a {@link SecretService} that has executed the backup.
   *
   * @throws SecretException if it has no value there
   */
  public Recovery(ServiceHost host, String name) {
    try {
      Records records = new Records(host.store());
      SecretInfo found = SecretInfo.isName(name) ? records.info(name) : null;
      Records.Content content = found == null ? null : records.content(name);
      if (found == null || content == null) {
        throw new SecretException(
            name,
            SecretInfo.isName(name)
                ? SecretException.Reason.UNKNOWN
                : SecretException.Reason.INVALID_NAME);
      }
      info = found;
      envelope = content.envelope();
      binding = new Binding(host.cluster(), name, info.version(), content.writer());
    } catch (RefusedException e) {
      throw forged(e);
    }
  }

  /** All secrets of such a host that have a value. */
  public static List<Protection> list(ServiceHost host) {
    Records records = new Records(host.store());
    List<Protection> all = new ArrayList<>();
    try {
      for (String name : records.names()) {
        SecretInfo info = records.info(name);
        if (info != null && !info.isDeleted()) {
          all.add(records.protection(info));
        }
      }
    } catch (RefusedException e) {
      throw forged(e);
    }
    return all;
  }

  private static UncheckedIOException forged(RefusedException cause) {
    return new UncheckedIOException(
        new IOException("the backup holds a secret that no group has written", cause));
  }

  /** What a recipient gives to the holders. */
  public static byte[] publicKey(byte[] privateKey) {
    return new Hpke(privateKey).publicKey();
  }

  /** What is public of the secret. */
  public SecretInfo info() {
    return info;
  }

  /**
   * A holder's share, which only the recipient can open. Empty if the replica has none, or the
   * bytes are no public key.
   */
  public Optional<byte[]> seal(ReplicaCredentials holder, byte[] recipient) {
    Hpke keys = new Hpke(holder.deriveSecret(ShareQueries.KEY_PURPOSE));
    return envelope.slots().stream()
        .flatMap(slot ->
            keys
                .open(binding.stored(slot.replica()), slot.sealed())
                .filter(share -> Sharing.matches(slot, share))
                .flatMap(share -> Hpke.seal(recipient, binding.released(slot.replica()), share))
                .stream())
        .findFirst();
  }

  /**
   * Takes what a holder has sealed. Returns false unless it is a share of this version for this
   * recipient.
   */
  public boolean add(byte[] sealed, byte[] privateKey) {
    Hpke keys = new Hpke(privateKey);
    for (Envelope.Slot slot : envelope.slots()) {
      Optional<byte[]> share =
          keys.open(binding.released(slot.replica()), sealed)
              .filter(opened -> Sharing.matches(slot, opened));
      if (share.isPresent()) {
        shares.put(slot.replica(), share.get());
        return true;
      }
    }
    return false;
  }

  /** Combines the shares, or throws {@link SecretException}. */
  public byte[] value() {
    if (shares.size() < envelope.threshold()) {
      throw new SecretException(info.name(), SecretException.Reason.TOO_FEW_SHARES);
    }
    return Sharing.open(envelope, binding, shares)
        .orElseThrow(
            () -> new SecretException(info.name(), SecretException.Reason.WRITER_AT_FAULT));
  }
}
