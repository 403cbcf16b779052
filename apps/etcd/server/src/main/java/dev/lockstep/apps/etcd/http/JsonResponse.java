package dev.lockstep.apps.etcd.http;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Prints a response in pieces, so that a long one is never in memory as text. As in etcd, numbers
 * of 64 bits are strings, bytes are Base64, and fields with their default value are left out.
 */
@NullMarked
final class JsonResponse {
  private static final JsonFactory JSON = new JsonFactory();

  /** Some clients expect each message of a stream in one chunk, so pieces are large. */
  private static final int PIECE_BYTES = 1 << 20;

  /** An object or an array that is being printed. Only an array has a field. */
  private record Open(Iterator<?> rest, @Nullable FieldDescriptor field) {}

  private final ByteArrayOutputStream piece = new ByteArrayOutputStream();
  private final ArrayDeque<Open> open = new ArrayDeque<>();
  private final JsonGenerator out;
  private final boolean isStreamed;

  /** A message of a stream is wrapped in {@code result}, and ends its line. */
  JsonResponse(Message message, boolean isStreamed) throws IOException {
    this.isStreamed = isStreamed;
    out = JSON.createGenerator(piece);
    if (isStreamed) {
      out.writeStartObject();
      out.writeFieldName("result");
    }
    begin(message);
  }

  boolean isDone() {
    return open.isEmpty();
  }

  byte[] nextPiece() throws IOException {
    while (!isDone() && piece.size() < PIECE_BYTES) {
      step();
    }
    if (isDone()) {
      if (isStreamed) {
        out.writeEndObject();
        out.writeRaw('\n');
      }
      out.close();
    }
    byte[] bytes = piece.toByteArray();
    piece.reset();
    return bytes;
  }

  private void begin(Message message) throws IOException {
    out.writeStartObject();
    open.push(new Open(message.getAllFields().entrySet().iterator(), null));
  }

  private void step() throws IOException {
    Open current = open.getFirst();
    FieldDescriptor array = current.field;
    if (!current.rest.hasNext()) {
      open.pop();
      if (array == null) {
        out.writeEndObject();
      } else {
        out.writeEndArray();
      }
    } else if (array != null) {
      write(array, current.rest.next());
    } else {
      Map.Entry<?, ?> entry = (Map.Entry<?, ?>) current.rest.next();
      FieldDescriptor field = (FieldDescriptor) entry.getKey();
      out.writeFieldName(JsonNames.of(field));
      if (field.isRepeated()) {
        out.writeStartArray();
        open.push(new Open(((List<?>) entry.getValue()).iterator(), field));
      } else {
        write(field, entry.getValue());
      }
    }
  }

  private void write(FieldDescriptor field, Object value) throws IOException {
    switch (field.getType()) {
      case MESSAGE -> begin((Message) value);
      case BYTES -> out.writeBinary(((ByteString) value).toByteArray());
      case BOOL -> out.writeBoolean((Boolean) value);
      case ENUM -> out.writeString(((EnumValueDescriptor) value).getName());
      case UINT32 -> out.writeNumber(Integer.toUnsignedLong((Integer) value));
      case UINT64 -> out.writeString(Long.toUnsignedString((Long) value));
      default -> out.writeString(value.toString());
    }
  }
}
