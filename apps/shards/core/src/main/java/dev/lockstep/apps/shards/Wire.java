package dev.lockstep.apps.shards;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.services.command.ByteReader;
import dev.lockstep.services.command.ByteWriter;
import dev.lockstep.services.command.RefusedException;
import dev.lockstep.services.command.Remote;
import dev.lockstep.services.command.Status;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Fields and replies of the {@link Operation}s. A reply starts with one of three status bytes. */
@NullMarked
final class Wire {
  /** The results follow. */
  static final int OK = 0;

  /** Not executed. The group's {@link Claim} for a key that it does not own follows. */
  static final int NOT_HERE = 1;

  /** Not executed. The reason follows, in UTF-8. */
  static final int REFUSED = 2;

  /** The limit of a field whose length only the request size bounds. */
  static final int ANY = Integer.MAX_VALUE;

  private static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,39}");

  private Wire() {}

  static boolean isName(String name) {
    return NAME.matcher(name).matches();
  }

  /** The name of a group, or {@link Claim#UNKNOWN}. */
  static String name(ByteReader in) throws RefusedException {
    String name = in.string(ANY);
    require(name.isEmpty() || isName(name), "the name of a group is not valid");
    return name;
  }

  static void require(boolean condition, String otherwise) throws RefusedException {
    if (!condition) {
      throw refusal(otherwise);
    }
  }

  static RefusedException refusal(@Nullable String reason) {
    return new RefusedException(Status.MALFORMED, String.valueOf(reason));
  }

  static byte[] encode(Consumer<ByteWriter> fields) {
    ByteWriter out = new ByteWriter();
    fields.accept(out);
    return out.toByteArray();
  }

  static <T> T decode(byte[] bytes, Remote.Results<T> fields) throws RefusedException {
    return last(new ByteReader(bytes), fields);
  }

  /** Reads the remaining fields, and checks that nothing follows. */
  static <T> T last(ByteReader in, Remote.Results<T> fields) throws RefusedException {
    T value = fields.read(in);
    in.end();
    return value;
  }

  static byte[] reply(int status, byte[] rest) {
    byte[] reply = new byte[1 + rest.length];
    reply[0] = (byte) status;
    System.arraycopy(rest, 0, reply, 1, rest.length);
    return reply;
  }

  static byte[] rest(byte[] reply) {
    return Arrays.copyOfRange(reply, 1, reply.length);
  }

  /** Reads the results of a reply, or throws its refusal. */
  static <T> T results(String group, byte[] reply, Remote.Results<T> results) {
    if (reply.length > 0 && reply[0] == REFUSED) {
      String reason = new String(rest(reply), UTF_8).replaceAll("\\p{Cc}", " ");
      throw new ShardException("group " + group + " refuses: " + reason);
    }
    try {
      require(reply.length > 0, "its service threw an exception; see the replicas' logs");
      require(reply[0] == OK, "it does not run a shard");
      return decode(rest(reply), results);
    } catch (RefusedException e) {
      throw new ShardException("group " + group + " gave no valid reply: " + e.getMessage());
    }
  }

  static <T> void list(ByteWriter out, Collection<T> items, BiConsumer<T, ByteWriter> item) {
    out.i32(items.size());
    items.forEach(each -> item.accept(each, out));
  }

  static <T> List<T> list(ByteReader in, Remote.Results<T> item) throws RefusedException {
    List<T> items = new ArrayList<>();
    for (int left = in.count(Integer.BYTES); left > 0; left--) {
      items.add(item.read(in));
    }
    return items;
  }

  static <T> void optional(ByteWriter out, @Nullable T value, BiConsumer<T, ByteWriter> fields) {
    out.flag(value != null);
    if (value != null) {
      fields.accept(value, out);
    }
  }

  static void digest(ByteWriter out, Digest digest) {
    out.i64(digest.a()).i64(digest.b()).i64(digest.c()).i64(digest.d());
  }

  static Digest digest(ByteReader in) throws RefusedException {
    return new Digest(in.i64(), in.i64(), in.i64(), in.i64());
  }
}
