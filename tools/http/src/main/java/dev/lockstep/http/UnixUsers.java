package dev.lockstep.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.BufferedReader;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the Unix user at the other end of a loopback connection, in Linux's tables of sockets.
 * Other systems have none, so their callers stay unknown.
 */
@NullMarked
public final class UnixUsers {
  private static final Logger LOG = LoggerFactory.getLogger(UnixUsers.class);
  private static final List<Path> TABLES =
      List.of(Path.of("/proc/net/tcp"), Path.of("/proc/net/tcp6"));
  private static final int ROOT = 0;
  private static final int UID_COLUMN = 7;
  private static final int INODE_COLUMN = 9;

  /** A table that changes while it is read may leave a row out. */
  private static final int PASSES = 3;

  /** The prefix of an IPv4 address in the table of IPv6. */
  private static final String MAPPED = words(HexFormat.of().parseHex("00000000000000000000ffff"));

  private record Question(String ends, CompletableFuture<OptionalInt> answer) {}

  private static final Queue<Question> QUESTIONS = new ConcurrentLinkedQueue<>();
  private static final Executor READER =
      Executors.newSingleThreadExecutor(new DefaultThreadFactory("lockstep-unix-users", true));

  private UnixUsers() {}

  /** Those whom no mode can keep from a file: its owner, and root. */
  public static Set<Integer> owning(Path file) throws IOException {
    return Set.copyOf(List.of(ROOT, (Integer) Files.getAttribute(file, "unix:uid")));
  }

  /** The user of the caller's socket. Empty if it has closed that, or is on another machine. */
  public static CompletableFuture<OptionalInt> of(
      InetSocketAddress caller, InetSocketAddress server) {
    if (!caller.getAddress().isLoopbackAddress()) {
      return CompletableFuture.completedFuture(OptionalInt.empty());
    }
    Question question = new Question(text(caller) + " " + text(server), new CompletableFuture<>());
    QUESTIONS.add(question);
    READER.execute(UnixUsers::answerAll);
    return question.answer;
  }

  /** Long tables take milliseconds to read, so one pass serves all who wait. */
  private static void answerAll() {
    Map<String, CompletableFuture<OptionalInt>> open = new HashMap<>();
    for (Question next = QUESTIONS.poll(); next != null; next = QUESTIONS.poll()) {
      CompletableFuture<OptionalInt> earlier = open.put(next.ends, next.answer);
      if (earlier != null) {
        earlier.complete(OptionalInt.empty()); // its addresses belong to a new connection
      }
    }
    for (int pass = 0; pass < PASSES; pass++) {
      TABLES.forEach(table -> answerFrom(table, open));
    }
    open.values().forEach(answer -> answer.complete(OptionalInt.empty()));
  }

  private static void answerFrom(Path table, Map<String, CompletableFuture<OptionalInt>> open) {
    if (open.isEmpty()) {
      return;
    }
    try (BufferedReader rows = Files.newBufferedReader(table, ISO_8859_1)) {
      for (String row = rows.readLine(); row != null && !open.isEmpty(); row = rows.readLine()) {
        int start = row.indexOf(": ") + 2;
        int end = row.indexOf(' ', row.indexOf(' ', start) + 1);
        CompletableFuture<OptionalInt> answer = open.remove(unmapped(row.substring(start, end)));
        if (answer != null) {
          String[] columns = row.strip().split(" +", -1);
          // A socket that its program has closed has no inode, and is listed as root's.
          answer.complete(
              columns[INODE_COLUMN].equals("0")
                  ? OptionalInt.empty()
                  : OptionalInt.of(Integer.parseUnsignedInt(columns[UID_COLUMN])));
        }
      }
    } catch (IOException e) {
      LOG.debug("{} cannot be read: {}", table, e.toString());
    }
  }

  private static String unmapped(String ends) {
    return ends.startsWith(MAPPED) ? ends.replace(MAPPED, "") : ends;
  }

  private static String text(InetSocketAddress address) {
    return "%s:%04X".formatted(words(address.getAddress().getAddress()), address.getPort());
  }

  private static String words(byte[] address) {
    StringBuilder text = new StringBuilder();
    ByteBuffer words = ByteBuffer.wrap(address).order(ByteOrder.nativeOrder());
    while (words.hasRemaining()) {
      text.append("%08X".formatted(words.getInt()));
    }
    return text.toString();
  }
}
