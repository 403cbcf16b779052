package dev.lockstep.storage.rolling;

import dev.lockstep.protocol.bytes.Digest;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.Executor;

/** A store with small pieces. */
final class TestStore {
  static final int PIECE = 128;

  final HeapPieces pieces = new HeapPieces();
  final RollingStore store = new RollingStore(PIECE);
  final SegmentQueue queue;
  final List<Throwable> failures = new ArrayList<>();
  long applied;

  TestStore() {
    this(new HeapIndex(), Runnable::run);
  }

  TestStore(Index index, Executor thread) {
    queue = new SegmentQueue(index, pieces, PIECE, (done, total) -> applied = total);
    store.attach(queue, thread, failures::add);
  }

  static byte[] key(int number) {
    return ByteBuffer.allocate(Integer.BYTES).putInt(number).array();
  }

  byte[] checkpoint() throws IOException {
    try (RollingStore.Mark now = store.mark()) {
      return content(now.capture());
    }
  }

  byte[] content(RollingStore.Capture capture) throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    for (Digest piece : capture.write(1, own -> own.write(7), out)) {
      out.write(pieces.get(piece));
    }
    return out.toByteArray();
  }

  void restore(byte[] content) throws IOException {
    List<Digest> digests = new ArrayList<>();
    for (int from = 0; from < content.length; from += PIECE) {
      digests.add(
          pieces.put(Arrays.copyOfRange(content, from, Math.min(content.length, from + PIECE))));
    }
    applied = 0;
    store.restore(1, digests, InputStream::readAllBytes);
    pieces.release(digests);
  }

  List<String> entries() {
    List<String> all = new ArrayList<>();
    store.scan(
        null,
        null,
        (key, value) ->
            all.add(HexFormat.of().formatHex(key) + "=" + HexFormat.of().formatHex(value)));
    return all;
  }
}
