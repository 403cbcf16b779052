package dev.lockstep.apps.secret;

import dev.lockstep.api.ServiceHost;
import dev.lockstep.crypto.Hpke;
import dev.lockstep.services.command.ByteReader;
import dev.lockstep.services.command.ByteWriter;
import dev.lockstep.services.command.RefusedException;
import java.util.Arrays;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Answers what clients ask of one replica: its public key, and its share for a recorded read. */
@NullMarked
final class ShareQueries {
  /** Is answered with the public key. */
  static final byte[] KEY_QUERY = {Operation.FORMAT};

  /**
   * The answer of a replica that cannot decrypt its share. No answer means that it sees no read.
   */
  static final byte[] UNREADABLE = {0};

  static final String KEY_PURPOSE = "secret shares 1";

  private final ServiceHost host;
  private final Records records;
  private @Nullable Hpke keys;

  ShareQueries(ServiceHost host, Records records) {
    this.host = host;
    this.records = records;
  }

  static byte[] shareQuery(String name, long version, byte[] oneTimeKey) {
    return new ByteWriter()
        .u8(Operation.FORMAT)
        .text(name)
        .i64(version)
        .bytes(oneTimeKey)
        .toByteArray();
  }

  /** Derived at the first use, because the host of an audit has no key. */
  private Hpke keys() {
    if (keys == null) {
      keys = new Hpke(host.deriveSecret(KEY_PURPOSE));
    }
    return keys;
  }

  byte @Nullable [] answer(byte[] query, UUID client) {
    try {
      ByteReader in = new ByteReader(query);
      if (in.u8() != Operation.FORMAT) {
        return null;
      } else if (query.length == KEY_QUERY.length) {
        return keys().publicKey();
      }
      String name = in.string(SecretInfo.MAX_NAME_BYTES);
      long version = in.i64();
      byte[] oneTimeKey = in.bytes(Hpke.KEY_BYTES);
      in.end();
      return SecretInfo.isName(name) ? share(name, version, client, oneTimeKey) : null;
    } catch (RefusedException malformed) {
      return null;
    }
  }

  private byte @Nullable [] share(String name, long version, UUID client, byte[] oneTimeKey)
      throws RefusedException {
    SecretInfo info = records.info(name);
    if (info == null
        || !Arrays.equals(records.resumed(), host.generation())
        || info.version() != version
        || !info.mayRead(client)
        || !records.hasRead(name, client, oneTimeKey)) {
      return null;
    }
    Records.Content content = records.content(name);
    if (content == null) {
      return null;
    }
    int own = host.replica();
    Binding binding = new Binding(host.cluster(), name, version, content.writer());
    Optional<byte[]> share =
        content
            .envelope()
            .slotOf(own)
            .flatMap(slot ->
                keys()
                    .open(binding.stored(own), slot.sealed())
                    .filter(opened -> Sharing.matches(slot, opened)));
    return share.isEmpty()
        ? UNREADABLE.clone()
        : Hpke.seal(oneTimeKey, binding.released(own), share.get()).orElse(null);
  }
}
