package dev.lockstep.apps.etcd.http;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.async.ByteArrayFeeder;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.util.TokenBuffer;
import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import com.google.protobuf.UnsafeByteOperations;
import dev.lockstep.apps.etcd.store.EtcdError;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * Parses a body, as it arrives, into one request for each JSON object. Unknown fields and nulls are
 * ignored, as in etcd. Methods throw a {@link StatusRuntimeException} for bad input.
 */
@NullMarked
final class JsonRequests {
  private static final ObjectMapper JSON = new ObjectMapper();

  /** Protobuf's limit, which the replicas apply to the command around the request. */
  private static final int MAX_DEPTH = 98;

  /** Far more than the largest transaction has. It bounds the heap that a body can take. */
  private static final int MAX_TOKENS = 100_000;

  private final Message prototype;
  private final int maxBytes;
  private final JsonParser parser;
  private TokenBuffer tokens = new TokenBuffer(JSON, false);
  private int tokenCount;
  private long textBytes;

  JsonRequests(Message prototype, int maxBytes) {
    this.prototype = prototype;
    this.maxBytes = maxBytes;
    try {
      parser = JSON.createNonBlockingByteArrayParser();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** The longest text of one request. Base64 and the names need room. */
  long maxTextBytes() {
    return 2L * maxBytes;
  }

  /** Returns the requests that end in these bytes. */
  List<Message> feed(byte[] bytes) {
    textBytes += bytes.length;
    requireSmall(textBytes <= maxTextBytes());
    try {
      ((ByteArrayFeeder) parser.getNonBlockingInputFeeder()).feedInput(bytes, 0, bytes.length);
      return parse();
    } catch (IOException e) {
      throw invalid(
          e instanceof JsonProcessingException known ? known.getOriginalMessage() : e.toString());
    }
  }

  /** Checks that the body did not end within a request. */
  void end() {
    parser.getNonBlockingInputFeeder().endOfInput();
    try {
      parse();
      parser.close(); // it still holds the last string
    } catch (IOException e) {
      throw invalid("unexpected EOF");
    }
    if (tokenCount > 0) {
      throw invalid("unexpected EOF");
    }
  }

  private List<Message> parse() throws IOException {
    List<Message> requests = new ArrayList<>();
    for (JsonToken token = parser.nextToken();
        token != null && token != JsonToken.NOT_AVAILABLE;
        token = parser.nextToken()) {
      requireSmall(++tokenCount <= MAX_TOKENS);
      tokens.copyCurrentEvent(parser);
      if (parser.getParsingContext().inRoot()) {
        Message request =
            message(JSON.readTree(tokens.asParser()), prototype.newBuilderForType(), 0);
        requireSmall(request.getSerializedSize() <= maxBytes);
        requests.add(request);
        tokens = new TokenBuffer(JSON, false);
        tokenCount = 0;
        textBytes = 0;
      }
    }
    return requests;
  }

  private static Message message(JsonNode object, Message.Builder builder, int depth) {
    if (depth > MAX_DEPTH) {
      throw invalid("the request is nested too deeply");
    } else if (!object.isObject()) {
      throw invalid(builder.getDescriptorForType().getName() + " must be a JSON object");
    }
    for (FieldDescriptor field : builder.getDescriptorForType().getFields()) {
      String name = JsonNames.of(field);
      JsonNode node = object.has(name) ? object.get(name) : object.get(JsonNames.inCamelCase(name));
      if (node == null || node.isNull()) {
        continue;
      }
      if (!field.isRepeated()) {
        builder.setField(field, value(node, field, builder, depth));
      } else if (node.isArray()) {
        node.forEach(each -> builder.addRepeatedField(field, value(each, field, builder, depth)));
      } else {
        throw wrong(field, "an array");
      }
    }
    return builder.build();
  }

  private static Object value(
      JsonNode node, FieldDescriptor field, Message.Builder parent, int depth) {
    return switch (field.getJavaType()) {
      case MESSAGE -> message(node, parent.newBuilderForField(field), depth + 1);
      case LONG -> number(node, field);
      case ENUM -> constant(node, field);
      case BYTE_STRING -> bytes(node, field);
      case BOOLEAN -> {
        if (!node.isBoolean()) {
          throw wrong(field, "true or false");
        }
        yield node.booleanValue();
      }
      default -> text(node, field);
    };
  }

  private static String text(JsonNode node, FieldDescriptor field) {
    if (!node.isTextual()) {
      throw wrong(field, "a string");
    }
    return node.textValue();
  }

  private static long number(JsonNode node, FieldDescriptor field) {
    try {
      return field.getType() == FieldDescriptor.Type.UINT64
          ? Long.parseUnsignedLong(node.asText())
          : Long.parseLong(node.asText());
    } catch (NumberFormatException e) {
      throw wrong(field, "a whole number of 64 bits");
    }
  }

  private static EnumValueDescriptor constant(JsonNode node, FieldDescriptor field) {
    EnumValueDescriptor found =
        node.isInt()
            ? field.getEnumType().findValueByNumberCreatingIfUnknown(node.intValue())
            : field.getEnumType().findValueByName(node.asText());
    if (found == null) {
      throw wrong(field, "one of " + field.getEnumType().getValues());
    }
    return found;
  }

  /** Padding is required, as in etcd: without it, much plain text would pass for Base64. */
  private static ByteString bytes(JsonNode node, FieldDescriptor field) {
    String text = text(node, field).replace("\n", "").replace("\r", "");
    try {
      if (text.length() % 4 == 0) {
        return UnsafeByteOperations.unsafeWrap(Base64.getDecoder().decode(text));
      }
    } catch (IllegalArgumentException e) {
      throw wrong(field, "Base64");
    }
    throw wrong(field, "Base64");
  }

  private static void requireSmall(boolean isSmall) {
    if (!isSmall) {
      throw Status.RESOURCE_EXHAUSTED
          .withDescription(EtcdError.TOO_LARGE.text())
          .asRuntimeException();
    }
  }

  private static StatusRuntimeException wrong(FieldDescriptor field, String form) {
    return invalid(JsonNames.of(field) + " must be " + form);
  }

  private static StatusRuntimeException invalid(String text) {
    return Status.INVALID_ARGUMENT.withDescription(text).asRuntimeException();
  }
}
