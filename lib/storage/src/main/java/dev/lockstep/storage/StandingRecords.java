package dev.lockstep.storage;

import dev.lockstep.protocol.record.Record;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/**
 * What of the records that belong to no instance is still in force. Every segment begins with it,
 * so that older segments can be dropped. Not thread-safe.
 */
final class StandingRecords {
  private Record.Promised promised;
  private Record.Muted muted;
  private final TreeMap<Integer, Record.Incarnation> incarnations = new TreeMap<>();
  private final TreeMap<Integer, Record.Certified> views = new TreeMap<>();

  /** Null after a change. */
  private List<Record> listed;

  /** Takes in a record; one that belongs to an instance is left out. */
  void add(Record record) {
    listed = record.alwaysSynced() ? null : listed;
    if (record instanceof Record.Promised newer) {
      if (promised == null || newer.regency() > promised.regency()) {
        promised = newer;
      }
    } else if (record instanceof Record.Muted newer) {
      muted =
          muted == null
              ? newer
              : new Record.Muted(
                  Math.max(muted.incarnation(), newer.incarnation()),
                  Math.max(muted.muteUntil(), newer.muteUntil()));
    } else if (record instanceof Record.Incarnation newer) {
      Record.Incarnation old = incarnations.get(newer.replica());
      if (old == null || newer.incarnation() > old.incarnation()) {
        incarnations.put(newer.replica(), newer);
      }
    } else if (record instanceof Record.Certified newer) {
      // First this replica's own signature, then those of a quorum.
      views.merge(
          newer.view().view().id(),
          newer,
          (one, other) ->
              other.view().signatures().size() >= one.view().signatures().size() ? other : one);
    }
  }

  List<Record> records() {
    if (listed == null) {
      listed = List.copyOf(list());
    }
    return listed;
  }

  private List<Record> list() {
    List<Record> all = new ArrayList<>(views.values());
    all.addAll(incarnations.values());
    if (muted != null) {
      all.add(muted);
    }
    if (promised != null) {
      all.add(promised);
    }
    return all;
  }
}
