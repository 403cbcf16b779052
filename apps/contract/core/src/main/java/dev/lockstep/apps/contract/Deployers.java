package dev.lockstep.apps.contract;

import dev.lockstep.services.command.ByteReader;
import dev.lockstep.services.command.ByteWriter;
import dev.lockstep.services.command.RefusedException;
import dev.lockstep.services.command.Remote;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.NullMarked;

/**
 * The clients that may store code in a group without an access policy. Under one, the right {@link
 * ContractService#DEPLOY} decides instead.
 *
 * @param serial how often they were set, which keeps an old approval from being used again
 */
@NullMarked
public record Deployers(long serial, List<UUID> clients) {
  static final Deployers NONE = new Deployers(0, List.of());

  /** Sorts the clients. */
  public Deployers {
    clients = clients.stream().distinct().sorted().toList();
  }

  /** The list that follows this one. */
  public Deployers next(List<UUID> others) {
    return new Deployers(serial + 1, others);
  }

  /** What the managers sign to set this list. */
  public byte[] statement() {
    return command().toByteArray();
  }

  ByteWriter command() {
    return writeTo(Remote.command(Operation.FORMAT, Operation.SET_DEPLOYERS));
  }

  ByteWriter writeTo(ByteWriter out) {
    out.i64(serial).i32(clients.size());
    clients.forEach(out::client);
    return out;
  }

  static Deployers read(ByteReader in) throws RefusedException {
    long serial = in.i64();
    List<UUID> clients = new ArrayList<>();
    for (int left = in.count(2 * Long.BYTES); left > 0; left--) {
      clients.add(in.client());
    }
    return new Deployers(serial, clients);
  }
}
