package dev.lockstep.protocol.ledger;

import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.message.Certificate;
import dev.lockstep.protocol.message.Reference;
import dev.lockstep.protocol.message.Request;
import dev.lockstep.protocol.record.Record;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;

/**
 * What a replica takes from a single peer in place of something that its disk has lost (RULES 50).
 */
@NullMarked
public interface RepairRule {
  RepairRule STANDARD = new RepairRule() {};

  /** Whether these bytes are the piece that the replica's own manifest names. */
  default boolean isPiece(Digest named, byte[] offered) {
    return Digest.hash(offered).equals(named);
  }

  /** Whether this is the decision of an instance, with exactly its requests. */
  default boolean isDecision(
      long instance, Record.Decided offered, Predicate<Certificate> isValid) {
    Certificate certificate = offered.certificate();
    return offered.batch().instance() == instance
        && certificate.instance() == instance
        && certificate.digest().equals(offered.batch().digest())
        && offered.bodies().stream()
            .map(Request::digest)
            .toList()
            .equals(offered.batch().references().stream().map(Reference::digest).toList())
        && isValid.test(certificate);
  }
}
