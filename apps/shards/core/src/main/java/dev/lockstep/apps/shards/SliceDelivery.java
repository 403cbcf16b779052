package dev.lockstep.apps.shards;

import dev.lockstep.services.command.ByteReader;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;

/**
 * Carries a sealed slice to its target. Any client that may read and write its keys may, because
 * each group checks the other's attestation.
 */
@NullMarked
record SliceDelivery(Group source, Group target, Move slice) {
  record Adopted(int bytes, boolean isOverQuota) {}

  /** Empty if somebody else has delivered it. */
  Optional<Adopted> adopt() {
    CompletableFuture<Optional<byte[]>> fetched =
        source.callAsync(
            Operation.FETCH,
            slice::writeTo,
            in -> in.flag() ? Optional.of(in.bytes(Shard.MAX_SLICE_BYTES)) : Optional.empty());
    String sealed = source.attest(Operation.ATTEST_SEALED, slice::writeTo);
    return source
        .await(fetched)
        .map(data ->
            new Adopted(
                data.length,
                target.call(
                    Operation.ADOPT,
                    out -> {
                      slice.writeTo(out);
                      out.bytes(data).text(sealed);
                    },
                    ByteReader::flag)));
  }

  void drop() {
    String adopted = target.attest(Operation.ATTEST_ADOPTED, slice::writeTo);
    source.call(
        Operation.DROP,
        out -> {
          slice.writeTo(out);
          out.text(adopted);
        });
  }
}
