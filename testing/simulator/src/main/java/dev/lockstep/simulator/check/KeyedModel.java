package dev.lockstep.simulator.check;

import dev.lockstep.api.KeyedCommand;
import dev.lockstep.histories.KvModel;
import dev.lockstep.protocol.bytes.Bytes;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/** The reference service behind idempotency keys that never expire: each runs at most once. */
@NullMarked
final class KeyedModel {
  private final KvModel service = new KvModel();
  private final Map<Bytes, byte[]> results = new HashMap<>();

  Bytes execute(Bytes command) {
    if (!KeyedCommand.isOne(command.array())) {
      return service.execute(command);
    }
    byte[] known = results.get(command);
    if (known != null) {
      return new Bytes(KeyedCommand.Status.REPEATED.with(known));
    }
    byte[] result = service.execute(new Bytes(KeyedCommand.command(command.array()))).array();
    results.put(command, result);
    return new Bytes(KeyedCommand.Status.FIRST.with(result));
  }
}
