package dev.lockstep.sql.wire;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.lockstep.capacity.Capacity;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.sql.SQLException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The messages of one connection. What is sent waits in a buffer until {@link #flush}. */
@NullMarked
final class Link {
  static final int STARTUP_BYTES_MAX = 10_000;

  /** A message is held as bytes, as text, as a statement and as a command. */
  private static final int COPIES = 4;

  private final Socket socket;
  private final DataInputStream in;
  private final DataOutputStream out;
  private final List<FrontendMessage> ahead = new ArrayList<>();

  /** Those of the message that is being handled, and of the one ahead. */
  private final ArrayDeque<Capacity.Claim> claims = new ArrayDeque<>();

  private @Nullable ByteArrayOutputStream held;
  private @Nullable Memory memory;
  private int mostBytes = STARTUP_BYTES_MAX;
  private Predicate<String> shown = severity -> true;

  Link(Socket socket) throws IOException {
    this.socket = socket;
    in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
    out = new DataOutputStream(new BufferedOutputStream(socket.getOutputStream()));
  }

  /** The client has logged in. */
  void allow(int messageBytes, Memory share) {
    mostBytes = messageBytes;
    memory = share;
  }

  Memory memory() {
    return Objects.requireNonNull(memory);
  }

  /** The messages that were taken have been handled. */
  void release() {
    while (claims.size() > ahead.size()) {
      claims.remove().close();
    }
  }

  void releaseAll() {
    ahead.clear();
    release();
  }

  /** The first message, which has no type. */
  FrontendMessage startup() throws IOException, SQLException {
    return read(' ');
  }

  FrontendMessage next() throws IOException, SQLException {
    peek();
    return ahead.remove(0);
  }

  /**
   * The next message, which stays to be read. A client that wants an answer first must send Flush
   * or Sync, so waiting for it is safe.
   */
  FrontendMessage peek() throws IOException, SQLException {
    if (ahead.isEmpty()) {
      ahead.add(read((char) in.readUnsignedByte()));
    }
    return new FrontendMessage(
        ahead.get(0).type(), ahead.get(0).body().duplicate(), ahead.get(0).isSkipped());
  }

  private FrontendMessage read(char type) throws IOException, SQLException {
    int length = in.readInt();
    if (length < Integer.BYTES || length > mostBytes) {
      throw Errors.malformed(
          "a message has the length "
              + Integer.toUnsignedString(length)
              + ", but must have 4 to "
              + mostBytes
              + " bytes");
    }
    int size = length - Integer.BYTES;
    if (memory == null) {
      return new FrontendMessage(type, body(size), false);
    }
    Capacity.Claim claim = memory.forRequest();
    claims.add(claim);
    // Short ones always pass, so that a client can end its transaction.
    if (size > STARTUP_BYTES_MAX && !claim.resize((long) COPIES * size)) {
      in.skipNBytes(size);
      return new FrontendMessage(type, ByteBuffer.allocate(0), true);
    }
    claim.awaitCaller(size > STARTUP_BYTES_MAX);
    ByteBuffer body = body(size);
    claim.awaitCaller(false);
    return new FrontendMessage(type, body, false);
  }

  private ByteBuffer body(int size) throws IOException {
    byte[] body = new byte[size];
    in.readFully(body);
    return ByteBuffer.wrap(body);
  }

  /**
   * Like {@link #next}, but it throws {@code SocketTimeoutException} if no message begins within so
   * long.
   */
  FrontendMessage nextWithin(int millis) throws IOException, SQLException {
    if (millis > 0 && ahead.isEmpty()) {
      socket.setSoTimeout(millis);
      char type = (char) in.readUnsignedByte();
      socket.setSoTimeout(0);
      return read(type);
    }
    return next();
  }

  void close() throws IOException {
    socket.close();
  }

  /** Declines TLS and GSSAPI encryption. */
  void decline() throws IOException {
    out.write('N');
    flush();
  }

  void flush() throws IOException {
    out.flush();
  }

  /** Holds back the messages from now on. Returns those that it has held until now. */
  ByteArrayOutputStream hold() {
    ByteArrayOutputStream before = resume();
    held = new ByteArrayOutputStream();
    return before;
  }

  /** Ends {@link #hold}, and returns the messages without sending them. */
  ByteArrayOutputStream resume() {
    ByteArrayOutputStream before = Objects.requireNonNullElseGet(held, ByteArrayOutputStream::new);
    held = null;
    return before;
  }

  void send(ByteArrayOutputStream messages) throws IOException {
    messages.writeTo(out);
  }

  Outgoing begin(char type) {
    return new Outgoing(type);
  }

  /** An error ({@code E}) or a notice ({@code N}). */
  void report(char type, Map<Character, String> fields) throws IOException {
    Outgoing message = begin(type);
    fields.forEach((code, text) -> message.int8(code).string(text));
    message.int8(0).send();
  }

  /** From now on only notices of the severities that pass are sent. */
  void filterNotices(Predicate<String> severities) {
    shown = severities;
  }

  void notice(String severity, String state, String text) throws IOException {
    if (shown.test(severity)) {
      report('N', Errors.notice(severity, state, text));
    }
  }

  /** A message for the client, while it is written. */
  final class Outgoing {
    private final char type;
    private final ByteArrayOutputStream body = new ByteArrayOutputStream();

    private Outgoing(char type) {
      this.type = type;
    }

    Outgoing int8(int value) {
      body.write(value);
      return this;
    }

    Outgoing int16(int value) {
      return int8(value >> 8).int8(value);
    }

    Outgoing int32(int value) {
      return int16(value >> 16).int16(value);
    }

    Outgoing bytes(byte[] bytes) {
      body.writeBytes(bytes);
      return this;
    }

    /** A zero byte in a replica's text would end the field early. */
    Outgoing string(String text) {
      return bytes(text.replace('\0', ' ').getBytes(UTF_8)).int8(0);
    }

    void send() throws IOException {
      DataOutputStream to = held == null ? out : new DataOutputStream(held);
      to.write(type);
      to.writeInt(body.size() + Integer.BYTES);
      body.writeTo(to);
    }
  }
}
