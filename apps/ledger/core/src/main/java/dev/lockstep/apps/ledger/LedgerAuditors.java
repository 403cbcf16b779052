package dev.lockstep.apps.ledger;

import dev.lockstep.api.ExecutionRule;
import dev.lockstep.api.InvocationException;
import dev.lockstep.api.Invoker;
import dev.lockstep.client.ServiceProxy;
import dev.lockstep.protocol.bytes.Encoder;
import dev.lockstep.protocol.view.AccessRule;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * The clients that may read a ledger's commands in a group without an access policy. Under one, the
 * right {@link Ledger#AUDIT} decides instead.
 *
 * @param serial how often the managers have changed them
 * @param everybody whether all clients are auditors; {@code clients} is empty then
 */
@NullMarked
public record LedgerAuditors(long serial, boolean everybody, SortedSet<UUID> clients) {
  /** More than a parameter can name. */
  public static final int MAX_CLIENTS = 16_384;

  /** Those that {@link Ledger#AUDITORS} names. */
  public static LedgerAuditors initial(Map<String, String> parameters) {
    String named = parameters.get(Ledger.AUDITORS);
    SortedSet<UUID> clients = new TreeSet<>();
    if (named != null && !named.equals("all")) {
      Stream.of(named.split(",", -1))
          .forEach(each -> clients.add(ClientIds.parse(Ledger.AUDITORS, each)));
    }
    return new LedgerAuditors(0, "all".equals(named), clients);
  }

  /** Those of the group with these parameters. Under a policy it needs the right to audit. */
  public static LedgerAuditors read(ServiceProxy proxy, Map<String, String> parameters) {
    new LedgerClient(proxy).size(); // brings the proxy to the current view
    if (!ExecutionRule.MANAGED_LEDGER.holdsUnder(proxy.view().rulesVersion())) {
      return initial(parameters);
    }
    try {
      return readFrom(
          new ByteArrayInputStream(proxy.invokeOrdered(Operation.AUDITORS.withNumbers())));
    } catch (IOException e) {
      throw new InvocationException(
          InvocationException.Outcome.EXECUTED, "the group has no ledger");
    }
  }

  /** The access rules that give these the same right. */
  public List<AccessRule> asRules() {
    return everybody
        ? List.of(AccessRule.of(AccessRule.EVERYBODY, Ledger.AUDIT))
        : clients.stream()
            .map(id -> AccessRule.client(id.getMostSignificantBits(), id.getLeastSignificantBits()))
            .map(subject -> AccessRule.of(subject, Ledger.AUDIT))
            .toList();
  }

  /** Whether this client may read commands. */
  public boolean includes(UUID client) {
    return everybody || clients.contains(client);
  }

  /** What the managers approve to put these in force; the serial must be the next one. */
  public byte[] statement() {
    return Operation.SET_AUDITORS.with(encode());
  }

  /** The auditors of a {@link #statement}; bytes may follow it. */
  public static Optional<LedgerAuditors> proposedBy(byte[] statement) {
    try {
      return Operation.of(statement) == Operation.SET_AUDITORS
          ? Optional.of(readFrom(new ByteArrayInputStream(Operation.argument(statement))))
          : Optional.empty();
    } catch (IOException malformed) {
      return Optional.empty();
    }
  }

  /**
   * Puts these in force.
   *
   * @throws InvocationException if the group refuses, as one with an access policy does
   */
  public void submit(Invoker proxy, byte[] approval) {
    LedgerClient.number(
        proxy.invokeOrdered(new Encoder().raw(statement()).raw(approval).toByteArray()));
  }

  byte[] encode() {
    Encoder out = new Encoder().i64(serial).flag(everybody).i32(clients.size());
    clients.forEach(
        each -> out.i64(each.getMostSignificantBits()).i64(each.getLeastSignificantBits()));
    return out.toByteArray();
  }

  static LedgerAuditors readFrom(InputStream stream) throws IOException {
    DataInputStream in = new DataInputStream(stream);
    long serial = in.readLong();
    boolean everybody = in.readBoolean();
    int count = in.readInt();
    if (count < 0 || count > MAX_CLIENTS) {
      throw new IOException("a ledger cannot have " + count + " auditors");
    }
    SortedSet<UUID> clients = new TreeSet<>();
    for (int i = 0; i < count; i++) {
      clients.add(new UUID(in.readLong(), in.readLong()));
    }
    return new LedgerAuditors(serial, everybody, clients);
  }
}
