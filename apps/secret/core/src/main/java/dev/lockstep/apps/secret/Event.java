package dev.lockstep.apps.secret;

import dev.lockstep.services.command.ByteReader;
import dev.lockstep.services.command.ByteWriter;
import dev.lockstep.services.command.RefusedException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.UUID;
import org.jspecify.annotations.NullMarked;

/**
 * An entry in the history of a secret. All reads of one version by one client are one event, so a
 * reader can neither fill the store nor push other events out.
 *
 * @param subject whom a grant or a revocation concerns; otherwise the client
 * @param count of the reads; otherwise 1
 * @param last the time of the latest read; otherwise the time
 */
@NullMarked
public record Event(
    Kind kind, long version, UUID client, UUID subject, Instant time, long count, Instant last) {
  /** By their number in the state. */
  public enum Kind {
    PUT,
    READ,
    DELETE,
    GRANT_READER,
    GRANT_OWNER,
    REVOKE,
    /** A new version of which its writer says that it has the same value. */
    RESHARE,
    /**
     * All refused reads of one client. Those beyond 256 clients are counted for the nil identity.
     */
    REFUSED_READ,
    /** The managers made a reader an owner. The client only submitted that. */
    PROMOTE,
    /** The managers deleted the secret, and freed its name. */
    DISCARD
  }

  /** As clients of release 0.4 can read it. */
  Event inFirstVersion() {
    Kind nearest =
        switch (kind) {
          case RESHARE -> Kind.PUT;
          case PROMOTE -> Kind.GRANT_OWNER;
          case DISCARD -> Kind.DELETE;
          default -> kind;
        };
    return new Event(nearest, version, client, subject, time, count, last);
  }

  static Instant instant(long micros) {
    return Instant.EPOCH.plus(micros, ChronoUnit.MICROS);
  }

  private static long micros(Instant time) {
    return time.getEpochSecond() * 1_000_000 + time.getNano() / 1_000;
  }

  Event again(Instant now) {
    return new Event(kind, version, client, subject, time, count + 1, now);
  }

  ByteWriter writeTo(ByteWriter out) {
    return out.u8(kind.ordinal())
        .i64(version)
        .client(client)
        .client(subject)
        .i64(micros(time))
        .i64(count)
        .i64(micros(last));
  }

  static Event read(ByteReader in) throws RefusedException {
    return new Event(
        in.constant(Kind.values()),
        in.i64(),
        in.client(),
        in.client(),
        instant(in.i64()),
        in.i64(),
        instant(in.i64()));
  }
}
