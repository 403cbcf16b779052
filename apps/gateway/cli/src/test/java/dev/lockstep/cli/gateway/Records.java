package dev.lockstep.cli.gateway;

import dev.lockstep.api.ServiceHost;
import dev.lockstep.typed.EventLog;
import dev.lockstep.typed.Read;
import dev.lockstep.typed.Sealed;
import dev.lockstep.typed.StoredMap;
import dev.lockstep.typed.TypedService;

/** A service with private data. */
public interface Records {
  /** An entry. */
  record Entry(String id, Sealed<String> secret) {}

  long put(Entry entry);

  @Read
  Entry get(String id);

  /** Its implementation. */
  final class Service extends TypedService implements Records {
    private final StoredMap<String, Entry> entries = map("entries", String.class, Entry.class);
    private final EventLog<Entry> log = eventLog("log", Entry.class, 100, any -> true);

    public Service(ServiceHost host) {
      super(host, Records.class);
    }

    @Override
    public long put(Entry entry) {
      require(!entries.containsKey(entry.id()), "conflict", "that id is taken");
      entries.put(entry.id(), entry);
      return log.append(entry);
    }

    @Override
    public Entry get(String id) {
      return entries.get(id).orElseThrow();
    }
  }
}
