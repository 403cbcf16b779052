package dev.lockstep.replica.access;

import dev.lockstep.config.RevokedClients;
import dev.lockstep.protocol.bytes.DecodeException;
import dev.lockstep.protocol.bytes.Decoder;
import dev.lockstep.protocol.bytes.Encoder;
import dev.lockstep.protocol.message.ClientId;
import dev.lockstep.protocol.view.Names;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/** The clients that their own organisations have revoked. Immutable. */
@NullMarked
public final class Revocations {
  public static final Revocations NONE = new Revocations(Map.of());

  /** The most of one organisation. */
  static final int MOST = 10_000;

  /** One that is for all also voids the certificates of other organisations for that key. */
  record Entry(String organisation, ClientId client, boolean isForAll) {
    ClientId id() {
      return isForAll ? client : client.within(organisation);
    }
  }

  /** The entries by {@link Entry#id}, the oldest first. */
  private final Map<ClientId, Entry> entries;

  private Revocations(Map<ClientId, Entry> entries) {
    this.entries = entries;
  }

  /** Takes a client, or the result of {@link ClientId#within}. */
  public boolean contains(ClientId id) {
    return entries.containsKey(id);
  }

  /** All that {@link #contains} knows, each with what it stands for. */
  public Map<ClientId, String> describe() {
    Map<ClientId, String> all = new LinkedHashMap<>();
    entries.forEach(
        (id, each) -> all.put(id, RevokedClients.remark(each.client, each.organisation)));
    return all;
  }

  long countOf(String organisation) {
    return entries.values().stream().filter(each -> each.organisation.equals(organisation)).count();
  }

  Revocations with(Entry entry) {
    Map<ClientId, Entry> more = new LinkedHashMap<>(entries);
    more.put(entry.id(), entry);
    return new Revocations(more);
  }

  void encodeTo(Encoder out) {
    out.i32(entries.size());
    for (Entry each : entries.values()) {
      out.text(each.organisation)
          .i64(each.client.high())
          .i64(each.client.low())
          .flag(each.isForAll);
    }
  }

  static Revocations decode(Decoder in) throws DecodeException {
    Map<ClientId, Entry> all = new LinkedHashMap<>();
    for (Entry each : in.list(in.remaining(), Long.BYTES, "revocations", Revocations::entry)) {
      all.put(each.id(), each);
    }
    return new Revocations(all);
  }

  private static Entry entry(Decoder in) throws DecodeException {
    return new Entry(
        in.text(Names.BYTES, "an organisation"), new ClientId(in.i64(), in.i64()), in.flag());
  }
}
