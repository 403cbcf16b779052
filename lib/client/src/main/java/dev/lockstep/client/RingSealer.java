package dev.lockstep.client;

import dev.lockstep.api.InvocationException;
import dev.lockstep.api.Sealer;
import dev.lockstep.config.KeyRing;
import dev.lockstep.crypto.Hpke;
import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.bytes.Encoder;
import dev.lockstep.protocol.view.Organisation;
import dev.lockstep.protocol.view.View;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Seals with the keys that the view publishes, and opens with the key ring of the client's
 * organisation. It keeps no subject's key in memory, so an erasure holds at once.
 */
@NullMarked
final class RingSealer implements Sealer {
  private final ServiceProxy proxy;

  /** The folder with the ring; null for a client without a folder. */
  private final @Nullable Path rings;

  /** The ring's sealing keys, because deriving a pair takes as long as opening a value. */
  private final Map<Bytes, Hpke> pairs = new ConcurrentHashMap<>();

  private volatile boolean hasAskedForView;

  RingSealer(ServiceProxy proxy, @Nullable Path rings) {
    this.proxy = proxy;
    this.rings = rings;
  }

  @Override
  public Box seal(byte[] plain, Audience audience) {
    // The folder's view may name replaced keys. Later views reach a client with its replies.
    View view =
        hasAskedForView
                && audience.with(author()).stream()
                    .allMatch(each -> published(proxy.view(), each).isPresent())
            ? proxy.view()
            : proxy.currentView();
    hasAskedForView = true;
    String author = author();
    List<String> readers = audience.with(author);
    byte[] context = Ciphertext.context(proxy.cluster(), author, readers);
    try {
      Ciphertext sealed;
      if (audience.subject().isPresent()) {
        KeyRing ring = ring();
        if (!ring.hasSealingKey(required(view, author))) {
          // An erasure in the organisation's real ring would miss a key that is made here.
          throw Sealer.refusal(
              ring.folder()
                  + " lacks the sealing key that "
                  + author
                  + " has published, so it is not its present key ring");
        }
        Bytes id = ring.idOf(audience.subject().get());
        sealed = Ciphertext.of(subjectKey(ring, id), id, List.of(), context, plain);
      } else {
        byte[] key = KeyRing.newKey();
        sealed =
            Ciphertext.of(
                key,
                Bytes.EMPTY,
                readers.stream().map(each -> wrap(key, view, each, context)).toList(),
                context,
                plain);
      }
      return new Box(author, readers, sealed.encode());
    } catch (IOException e) {
      throw Sealer.refusal(String.valueOf(e.getMessage()));
    }
  }

  private static Ciphertext.Wrapped wrap(byte[] key, View view, String reader, byte[] context) {
    Bytes published = required(view, reader);
    return new Ciphertext.Wrapped(
        published,
        new Bytes(
            Hpke.seal(published.array(), context, key)
                .orElseThrow(
                    () -> Sealer.refusal("the sealing key of " + reader + " is not valid"))));
  }

  private static Optional<Bytes> published(View view, String organisation) {
    return view.access()
        .flatMap(access -> access.organisation(organisation))
        .map(Organisation::sealingKey)
        .filter(key -> key.length() > 0);
  }

  private static Bytes required(View view, String organisation) {
    if (view.access().flatMap(access -> access.organisation(organisation)).isEmpty()) {
      throw Sealer.refusal("the group has no organisation " + organisation);
    }
    return published(view, organisation)
        .orElseThrow(() ->
            Sealer.refusal(
                organisation
                    + " has no sealing key; it gets one with 'lockstep keyring new-key DIR'"));
  }

  private String author() {
    String name = proxy.access().organisation(proxy.view());
    if (name.isEmpty()) {
      throw Sealer.refusal("this client belongs to no organisation");
    }
    return name;
  }

  private KeyRing ring() {
    if (rings == null) {
      throw Sealer.refusal("a subject needs a key ring, so build the proxy from a ClientDirectory");
    }
    KeyRing ring = KeyRing.of(rings, author());
    if (!ring.exists()) {
      throw Sealer.refusal(
          "a subject needs the key ring "
              + ring.folder()
              + "; share your organisation's there, or make the first with 'lockstep keyring new-key DIR'");
    }
    return ring;
  }

  private static byte[] subjectKey(KeyRing ring, Bytes id) throws IOException {
    return ring.keyForSealing(id)
        .orElseThrow(() -> Sealer.refusal("its subject is erased; new data needs a new subject"));
  }

  @Override
  public byte[] keyedHash(byte[] message, Audience audience) {
    byte[] labelled = new Encoder().label("LOCKSTEP-SEALED-CALL-1").raw(message).toByteArray();
    if (audience.subject().isEmpty()) {
      return proxy.keyedHash(labelled);
    }
    try {
      KeyRing ring = ring();
      return KeyRing.hmac(subjectKey(ring, ring.idOf(audience.subject().get())), labelled);
    } catch (IOException e) {
      throw Sealer.refusal(String.valueOf(e.getMessage()));
    }
  }

  @Override
  public Optional<byte[]> open(Box box) {
    String own = proxy.access().organisation(proxy.view());
    int place = box.readers().indexOf(own);
    Ciphertext sealed = place < 0 ? null : Ciphertext.decode(box.ciphertext()).orElse(null);
    if (rings == null || sealed == null) {
      return Optional.empty();
    }
    byte[] context = Ciphertext.context(proxy.cluster(), box.author(), box.readers());
    try {
      KeyRing ring = KeyRing.of(rings, own);
      Optional<byte[]> key = Optional.empty();
      if (sealed.subject().length() == KeyRing.ID_BYTES) {
        key = ring.subjectKey(sealed.subject(), sealed.keyDigest());
      } else if (place < sealed.wrapped().size()) {
        Ciphertext.Wrapped wrapped = sealed.wrapped().get(place);
        key =
            pair(ring, wrapped.sealingKey())
                .flatMap(pair -> pair.open(context, wrapped.key().array()));
      }
      return key.flatMap(found -> sealed.open(found, context));
    } catch (IOException e) {
      throw new InvocationException(
          InvocationException.Outcome.EXECUTED, "the result cannot be opened: " + e.getMessage());
    }
  }

  private Optional<Hpke> pair(KeyRing ring, Bytes published) throws IOException {
    if (!ring.hasSealingKey(published)) {
      return Optional.empty();
    } else if (!pairs.containsKey(published)) {
      ring.sealingKey(published).ifPresent(pair -> pairs.put(published, pair));
    }
    return Optional.ofNullable(pairs.get(published));
  }
}
