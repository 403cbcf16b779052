package dev.lockstep.apps.shards;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.lockstep.api.InvocationException;
import dev.lockstep.api.KeyedCommand;
import dev.lockstep.services.command.ByteReader;
import dev.lockstep.services.command.RefusedException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;

/**
 * Offers a keyed command to the recent tenures of its key, the oldest first, until one has executed
 * it. The module's README has the argument. One thread at a time works on it.
 */
@NullMarked
final class KeyedAttempt {
  private final Groups groups;
  private final KeyRange keys;
  private final byte[] keyed;
  private final Claim present;
  private final Set<String> asked = new HashSet<>();
  private final NavigableSet<String> sources = new TreeSet<>();
  private final NavigableSet<Claim> tenures =
      new TreeSet<>(Comparator.comparingLong(Claim::epoch).thenComparing(Claim::group));

  /** Begins with the owner's answer to {@link #lookup}. */
  KeyedAttempt(Groups groups, KeyRange keys, byte[] keyed, ByteReader in) throws RefusedException {
    this.groups = groups;
    this.keys = keys;
    this.keyed = keyed;
    present = Claim.read(in);
    tenures.add(present);
    learn(present.group(), Wire.list(in, Claim::read));
  }

  static byte[] lookup(KeyRange keys) {
    return Operation.TENURE.with(keys::writeTo);
  }

  long epoch() {
    return present.epoch();
  }

  boolean needsOtherGroups() {
    return !sources.isEmpty();
  }

  private void learn(String group, List<Claim> handovers) {
    asked.add(group);
    for (Claim each : handovers) {
      if (!each.group().equals(group)) {
        sources.add(each.group());
      } else if (each.epoch() < present.epoch()) {
        tenures.add(each);
      }
    }
    sources.removeAll(asked);
  }

  /** The reply to the keyed command; empty if the present tenure has ended without executing it. */
  CompletableFuture<Optional<byte[]>> run() {
    String source = sources.pollFirst();
    if (source == null) {
      return offer();
    }
    return completedFuture(source)
        .thenApply(groups::get)
        .thenCompose(group ->
            group.callAsync(Operation.HANDOVERS, keys::writeTo, in -> Wire.list(in, Claim::read)))
        .exceptionally(failure -> {
          throw new InvocationException(
              InvocationException.Outcome.NOT_EXECUTED,
              "Not executed: a command with an idempotency key needs group %s for 15 minutes after its key has left it: %s"
                  .formatted(source, Futures.unwrap(failure).getMessage()));
        })
        .thenCompose(handovers -> {
          learn(source, handovers);
          return run();
        });
  }

  private CompletableFuture<Optional<byte[]>> offer() {
    Claim tenure = tenures.pollFirst();
    if (tenure == null) {
      return completedFuture(Optional.empty());
    }
    return groups
        .get(tenure.group())
        .proxy()
        .invokeOrderedAsync(commandFor(tenure.epoch()))
        .thenCompose(this::onReply);
  }

  /** Each tenure has a key of its own, because a group also keeps the reply of one that ended. */
  private byte[] commandFor(long epoch) {
    ByteBuffer hashes = KeyedCommand.hashes(keyed);
    byte[] key = new byte[hashes.remaining() / 2];
    byte[] request = new byte[key.length];
    hashes.get(key).get(request);
    return KeyedCommand.of(
        HexFormat.of().formatHex(key) + "\n" + epoch,
        request,
        Operation.CALL_IN_TENURE.with(out -> out.i64(epoch).bytes(KeyedCommand.command(keyed))));
  }

  private CompletableFuture<Optional<byte[]>> onReply(byte[] reply) {
    KeyedCommand.Status status = KeyedCommand.Status.of(reply);
    if (reply.length == 1) { // the group's key table has no result of the shard
      return completedFuture(Optional.of(reply));
    }
    return reply[1] == Wire.OK
        ? completedFuture(Optional.of(status.with(Arrays.copyOfRange(reply, 2, reply.length))))
        : offer();
  }
}
