package dev.lockstep.sql.wire;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.sql.SQLException;
import org.jspecify.annotations.NullMarked;

/**
 * A message from the client. Reading past its end throws {@link BufferUnderflowException}.
 *
 * @param isSkipped whether there was no room for its body
 */
@NullMarked
record FrontendMessage(char type, ByteBuffer body, boolean isSkipped) {
  void requireBody() throws SQLException {
    if (isSkipped) {
      throw Memory.full("messages");
    }
  }

  int int16() {
    return Short.toUnsignedInt(body.getShort());
  }

  int int32() {
    return body.getInt();
  }

  byte[] bytes(int length) {
    if (length < 0 || length > body.remaining()) {
      throw new BufferUnderflowException();
    }
    byte[] bytes = new byte[length];
    body.get(bytes);
    return bytes;
  }

  /** Text up to a zero byte. */
  String string() throws SQLException {
    requireBody();
    int length = 0;
    for (ByteBuffer ahead = body.duplicate(); ahead.get() != 0; ) {
      length++;
    }
    byte[] bytes = bytes(length);
    body.get();
    return text(bytes);
  }

  void end() throws SQLException {
    if (body.hasRemaining()) {
      throw Errors.malformed("a message is longer than its fields");
    }
  }

  static String text(byte[] bytes) throws SQLException {
    try {
      return UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
    } catch (CharacterCodingException e) {
      throw new SQLException("invalid byte sequence for encoding \"UTF8\"", "22021", e);
    }
  }
}
