package dev.lockstep.apps.shards;

import dev.lockstep.api.KeyedCommand;
import dev.lockstep.services.command.ByteReader;
import dev.lockstep.services.command.ByteWriter;
import dev.lockstep.services.command.CommandService;
import dev.lockstep.services.command.RefusedException;
import dev.lockstep.services.kv.KeyValueStore;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Routes the commands of the {@code kv} service, and joins range reads and counts across groups.
 */
@NullMarked
final class KeyValueRoute implements RoutedInvoker.Route {
  private static final KeyRange ANY_KEY = KeyRange.only(new byte[0]);
  private static final int OK = 0;

  private final ShardRouter router;

  KeyValueRoute(ShardRouter router) {
    this.router = router;
  }

  @Override
  public CompletableFuture<byte[]> invoke(byte[] command, boolean ordered, boolean blocking) {
    KeyValueCommand parsed = KeyValueCommand.parse(KeyedCommand.command(command));
    if (parsed == null || parsed.operation() < KeyValueCommand.RANGE) {
      // Any group gives the same answer to a command without keys.
      return router.invoke(parsed == null ? ANY_KEY : parsed.keys(), command, ordered, blocking);
    }
    CompletableFuture<byte[]> page = new Scan(parsed, blocking).from(parsed.keys());
    // A scan changes nothing, so no group keeps its idempotency key.
    return KeyedCommand.isOne(command) ? page.thenApply(KeyedCommand.Status.FIRST::with) : page;
  }

  /** A range read or a count, which visits the owners in the order of the keys. */
  private final class Scan {
    private final KeyValueCommand command;
    private final boolean blocking;
    private final ByteWriter page = reply().flag(false).i32(0);
    private long count;

    Scan(KeyValueCommand command, boolean blocking) {
      this.command = command;
      this.blocking = blocking;
    }

    private ByteWriter reply() {
      return new ByteWriter().u8(KeyValueCommand.FORMAT).u8(OK);
    }

    CompletableFuture<byte[]> from(KeyRange rest) {
      // A full page still asks for one entry, to learn whether more follow.
      int wanted = (int) Math.max(1, command.most() - count);
      return router
          .readFirstPart(rest, part -> command.encode(part, wanted), blocking)
          .thenCompose(part -> add(part.reply().array(), rest.after(part.range())));
    }

    private CompletableFuture<byte[]> add(byte[] reply, @Nullable KeyRange rest) {
      boolean more = false;
      try {
        ByteReader in = new ByteReader(reply);
        Wire.require(in.u8() == KeyValueCommand.FORMAT && in.u8() == OK, "refused");
        if (command.operation() == KeyValueCommand.COUNT) {
          count += in.i64();
        } else {
          more = addEntries(in);
        }
      } catch (RefusedException e) {
        return CompletableFuture.completedFuture(reply); // KeyValueStore explains it
      }
      return rest != null && !more ? from(rest) : CompletableFuture.completedFuture(result(more));
    }

    /** Returns whether entries follow that are not on the page. */
    private boolean addEntries(ByteReader in) throws RefusedException {
      boolean more = in.flag();
      for (KeyValueStore.Entry entry : Wire.list(in, KeyValuePartitions::readEntry)) {
        if (count == command.most() || page.size() > CommandService.REPLY_BYTES_MAX) {
          return true;
        }
        page.bytes(entry.key()).bytes(entry.value()).i64(entry.version());
        count++;
      }
      return more;
    }

    private byte[] result(boolean more) {
      if (command.operation() == KeyValueCommand.COUNT) {
        return reply().i64(count).toByteArray();
      }
      int header = reply().size();
      page.putFlag(header, more);
      page.putI32(header + 1, (int) count);
      return page.toByteArray();
    }
  }
}
