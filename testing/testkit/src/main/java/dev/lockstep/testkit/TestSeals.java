package dev.lockstep.testkit;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.lockstep.api.Sealer;
import dev.lockstep.config.KeyRing;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/**
 * Stands in for the key rings of all organisations. It keeps each value itself, and gives the
 * service only its number.
 */
@NullMarked
final class TestSeals {
  private record Subject(String organisation, String name) {}

  private record Kept(byte[] plain, Optional<Subject> subject) {}

  private final Map<Sealer.Box, Kept> kept = new HashMap<>();
  private final Set<Subject> erased = new HashSet<>();

  synchronized void erase(String organisation, String subject) {
    erased.add(new Subject(organisation, subject));
  }

  private synchronized Sealer.Box keep(String author, byte[] plain, Sealer.Audience audience) {
    Optional<Subject> subject = livingSubject(author, audience);
    Sealer.Box box = new Sealer.Box(author, audience.with(author), "%08d".formatted(kept.size()));
    kept.put(box, new Kept(plain, subject));
    return box;
  }

  private synchronized Optional<Subject> livingSubject(String author, Sealer.Audience audience) {
    Optional<Subject> subject = audience.subject().map(name -> new Subject(author, name));
    if (subject.filter(erased::contains).isPresent()) {
      throw Sealer.refusal("its subject is erased; new data needs a new subject");
    }
    return subject;
  }

  private synchronized Optional<byte[]> find(Sealer.Box box) {
    return Optional.ofNullable(kept.get(box))
        .filter(each -> each.subject.filter(erased::contains).isEmpty())
        .map(Kept::plain);
  }

  /** For a client of this organisation. Without one, it has no keys. */
  Sealer of(String organisation) {
    return organisation.isEmpty()
        ? Sealer.NONE
        : new Sealer() {
          @Override
          public Box seal(byte[] plain, Audience audience) {
            return keep(organisation, plain, audience);
          }

          @Override
          public byte[] keyedHash(byte[] message, Audience audience) {
            livingSubject(organisation, audience);
            return KeyRing.hmac((organisation + audience.subject()).getBytes(UTF_8), message);
          }

          @Override
          public Optional<byte[]> open(Box box) {
            return box.readers().contains(organisation) ? find(box) : Optional.empty();
          }
        };
  }
}
