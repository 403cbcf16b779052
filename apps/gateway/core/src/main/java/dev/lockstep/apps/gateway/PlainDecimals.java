package dev.lockstep.apps.gateway;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import dev.lockstep.api.InvocationException;
import dev.lockstep.typed.RefusedException;
import java.io.IOException;
import java.math.BigDecimal;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/**
 * Writes out the decimals of an argument that have an exponent or quotes, because replicas take
 * neither. The rest of the text stays as it is.
 */
@NullMarked
final class PlainDecimals {
  /** Without the table of names, which a caller could fill with colliding ones. */
  static final JsonFactory PARSERS =
      JsonFactory.builder().disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES).build();

  private static final int MAX_DIGITS = 100;

  /** Bounds the work of parsing. The digits that count are those after the exponent is applied. */
  private static final Pattern FORM =
      Pattern.compile("-?[0-9]{1,200}(\\.[0-9]{1,200})?([eE][+-]?[0-9]{1,4})?");

  private final char[] text;
  private final int mostChars;
  private final StringBuilder out = new StringBuilder();

  /** The text before this place is in {@link #out}. */
  private int copied;

  private PlainDecimals(String text, int mostChars) {
    this.text = text.toCharArray();
    this.mostChars = mostChars;
  }

  static boolean occurIn(JsonNode schema) {
    return isDecimal(schema) || schema.valueStream().anyMatch(PlainDecimals::occurIn);
  }

  private static boolean isDecimal(JsonNode schema) {
    return schema.path("type").asText().equals("number");
  }

  /**
   * The JSON with plain decimals wherever the schema has one.
   *
   * @param mostChars at which it gives up, because no command may be that long
   * @throws IOException if the text is not JSON
   */
  static String in(String json, JsonNode schema, int mostChars) throws IOException {
    PlainDecimals rewriter = new PlainDecimals(json, mostChars);
    try (JsonParser in = PARSERS.createParser(rewriter.text)) {
      in.nextToken();
      rewriter.visit(in, schema);
    }
    return rewriter.out.append(json, rewriter.copied, json.length()).toString();
  }

  static int startOfToken(JsonParser in) {
    return (int) in.currentTokenLocation().getCharOffset();
  }

  /** Goes no deeper than the schema. */
  private void visit(JsonParser in, JsonNode schema) throws IOException {
    if (schema.isMissingNode()) {
      in.skipChildren();
    } else if (in.hasToken(JsonToken.START_OBJECT)) {
      JsonNode object = schema.has("oneOf") ? variant(startOfToken(in), schema) : schema;
      for (String name = in.nextFieldName(); name != null; name = in.nextFieldName()) {
        JsonNode field = object.path("properties").path(name);
        in.nextToken();
        visit(in, field.isMissingNode() ? object.path("additionalProperties") : field);
      }
    } else if (in.hasToken(JsonToken.START_ARRAY)) {
      while (in.nextToken() != JsonToken.END_ARRAY) {
        visit(in, schema.path("items"));
      }
    } else if (isDecimal(schema) && in.hasToken(JsonToken.VALUE_STRING)) {
      String plain = plain(in);
      replace(startOfToken(in), (int) in.currentLocation().getCharOffset(), plain);
    } else if (isDecimal(schema) && in.hasToken(JsonToken.VALUE_NUMBER_FLOAT)) {
      String number = in.getText();
      if (number.contains("e") || number.contains("E")) {
        replace(startOfToken(in), startOfToken(in) + number.length(), plain(in));
      }
    }
  }

  /** The schema that the object at this place names. Its tag may be its last field. */
  private JsonNode variant(int start, JsonNode schema) throws IOException {
    String property = schema.path("discriminator").path("propertyName").asText();
    try (JsonParser in = PARSERS.createParser(text, start, text.length - start)) {
      in.nextToken();
      for (String name = in.nextFieldName(); name != null; name = in.nextFieldName()) {
        if (in.nextToken() == JsonToken.VALUE_STRING && name.equals(property)) {
          String tag = in.getText();
          for (JsonNode each : schema.get("oneOf")) {
            if (each.path("properties").path(property).path("enum").path(0).asText().equals(tag)) {
              return each;
            }
          }
        }
        in.skipChildren();
      }
    }
    return MissingNode.getInstance();
  }

  private static String plain(JsonParser in) throws IOException {
    String given = in.getText();
    if (FORM.matcher(given).matches()) {
      BigDecimal number = new BigDecimal(given);
      if (number.scale() <= MAX_DIGITS
          && (number.signum() == 0 || number.precision() - number.scale() <= MAX_DIGITS)) {
        return number.toPlainString();
      }
    }
    String path = in.getParsingContext().pathAsPointer().toString().replace('/', '.');
    throw new RefusedException(
        RefusedException.INVALID_ARGUMENT,
        (path.isEmpty() ? "the argument" : "the field '" + path.substring(1) + "'")
            + " must be a number like 12.50, with at most 100 digits on either side of its point");
  }

  private void replace(int start, int end, String plain) {
    out.append(text, copied, start - copied).append(plain);
    copied = end;
    if (out.length() > mostChars) {
      throw new InvocationException(
          InvocationException.Outcome.REFUSED,
          "with its decimals written out, the argument is beyond the group's limit of "
              + mostChars
              + " bytes");
    }
  }
}
