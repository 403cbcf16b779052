package dev.lockstep.sql.reader.release6.server.engine;

import dev.lockstep.sql.reader.release6.message.ResultHash;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Random;
import org.jspecify.annotations.NullMarked;

/**
 * The random values of an H2 session, set anew for each statement. {@link Random} has a state of 48
 * bits, with which UUIDs would repeat after millions of statements, so they come from a hash.
 */
@NullMarked
final class StatementRandom extends Random {
  private static final long serialVersionUID = 1L;

  private long timeMicros;
  private long statementSeed;
  private String row = "";
  private long hashes;

  void start(long time, long seed) {
    timeMicros = time;
    statementSeed = seed;
    row = "";
    hashes = 0;
    setSeed(seed);
  }

  /** What follows depends only on the statement and on this text. */
  void startRow(String text) {
    row = text;
    hashes = 0;
    setSeed(nextHash().getLong());
  }

  /** The next 32 random bytes. */
  ByteBuffer nextHash() {
    String input = timeMicros + " " + statementSeed + " " + hashes++ + " " + row;
    return ByteBuffer.wrap(ResultHash.digest(input.getBytes(StandardCharsets.UTF_8)));
  }
}
