package dev.lockstep.apps.shards;

import dev.lockstep.services.command.ByteReader;
import dev.lockstep.services.command.ByteWriter;
import dev.lockstep.services.command.RefusedException;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A group's part of the store's state, without the data.
 *
 * @param format the {@link Partitionable#format} of its service
 * @param lastEpoch the highest epoch in its map or in one of its plans
 * @param outgoing the unfinished plan whose source it is
 * @param sealed slices of that plan whose data it still holds
 * @param incoming plans whose slices it accepts
 */
@NullMarked
record GroupStatus(
    Identity identity,
    String format,
    List<Peer> peers,
    RangeMap map,
    long lastEpoch,
    @Nullable Move outgoing,
    List<Move> sealed,
    List<Move> incoming) {

  /** What the group knows of another one. */
  record Peer(String name, String generation, int view) {}

  String name() {
    return identity.name();
  }

  List<KeyRange> owned(KeyRange range) {
    return map.ownedBy(name(), range);
  }

  /** A slice that its target cannot import would stay paused. */
  void requireFormatOf(String name, GroupStatus other, String otherName) {
    if (!format.equals(other.format)) {
      throw new ShardException(
          "groups "
              + name
              + " and "
              + otherName
              + " run different services, or versions with different slices");
    }
  }

  Optional<Peer> peer(String name) {
    return peers.stream().filter(peer -> peer.name.equals(name)).findFirst();
  }

  void writeTo(ByteWriter out) {
    identity.writeTo(out);
    out.text(format);
    Wire.list(out, peers, (peer, to) -> to.text(peer.name).text(peer.generation).i32(peer.view));
    map.writeTo(out);
    out.i64(lastEpoch);
    Wire.optional(out, outgoing, Move::writeTo);
    Wire.list(out, sealed, Move::writeTo);
    Wire.list(out, incoming, Move::writeTo);
  }

  static GroupStatus read(ByteReader in) throws RefusedException {
    return new GroupStatus(
        Identity.read(in),
        in.string(Wire.ANY),
        Wire.list(in, from -> new Peer(Wire.name(from), from.string(Wire.ANY), from.i32())),
        RangeMap.read(in),
        in.i64(),
        in.flag() ? Move.read(in) : null,
        Wire.list(in, Move::read),
        Wire.list(in, Move::read));
  }
}
