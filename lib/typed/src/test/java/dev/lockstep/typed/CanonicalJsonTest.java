package dev.lockstep.typed;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.lockstep.api.ClientIdentity;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.OffsetDateTime;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Replies, stored values and error texts are replicated state, so none of these bytes may ever
 * change.
 */
class CanonicalJsonTest {
  enum Color {
    RED,
    @Since(2)
    BLUE
  }

  record All(
      String text,
      long big,
      int small,
      boolean flag,
      BigDecimal money,
      byte[] raw,
      Instant at,
      Duration span,
      LocalDate day,
      UUID id,
      ClientIdentity who,
      Color color,
      List<Optional<Long>> list,
      Map<String, Integer> map,
      Optional<String> none,
      @Since(2) int later) {}

  record Small(
      int n,
      Optional<List<String>> words,
      Optional<Color> color,
      Optional<BigDecimal> money,
      @Since(2) int later) {
    Small {
      if (n == 13) {
        throw new IllegalArgumentException("a library's text");
      }
    }
  }

  record Floating(List<Double> price) {}

  record Hashed(HashSet<String> tags) {}

  record Tree(List<Tree> children) {}

  record Late(@Since(2) Instant at) {}

  record Pair(String name, long number) {}

  @Test
  void bytesAreFixed() {
    String given =
        """
        {"who":"00000000-0000-00ab-0000-0000000000cd", "text":"\\u00e9😀\\/\\"\\\\\\n\\u001f", "big":-9223372036854775808, "small":-0,
         "flag":true, "money":12.50, "raw":"AP8", "at":"2030-01-31T13:00:00.5+01:00", "span":"P1DT90S", "day":"2030-01-31",
         "id":"0000000A-0000-0000-0000-000000000001", "color":"RED", "list":[1,null], "map":{"b":1,"a":2}, "none":null}\
        """;
    Codec codec = Codecs.of(All.class, "");
    assertThat(
            CanonicalJson.write(
                "", codec, CanonicalJson.read(given.getBytes(UTF_8), 0, codec, 1), 1))
        .asString(UTF_8)
        .isEqualTo(
            """
            {"at":"2030-01-31T12:00:00.500Z","big":-9223372036854775808,"color":"RED","day":"2030-01-31","flag":true,\
            "id":"0000000a-0000-0000-0000-000000000001","list":[1,null],"map":{"a":2,"b":1},"money":12.50,"raw":"AP8=",\
            "small":0,"span":"PT24H1M30S","text":"é😀/\\"\\\\\\n\\u001F","who":"cab-cd"}\
            """);
    List<String> shape = new ArrayList<>();
    codec.describe("", 1, shape);
    assertThat(String.join("", shape))
        .isEqualTo(
            """
            : object.at: date-time.big: long.color: one of "RED".day: date.flag: boolean.id: uuid.list[]?: long.map{}: int\
            .money: decimal.none?: string.raw: bytes.small: int.span: duration.text: string.who: identity\
            """);
  }

  private static String error(byte[] json) {
    try {
      return "accepted " + CanonicalJson.read(json, 0, Codecs.of(Small.class, ""), 1);
    } catch (Mismatch e) {
      return e.sentence("it");
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          ``| it must be a JSON object
          {}| the field 'n' is missing
          {"n":13}| it is not acceptable
          {"n":1.0}| the field 'n' must be a whole number of 32 bits
          {"n":2147483648}| the field 'n' must be a whole number of 32 bits
          {"n":1,"n":1}| the field 'n' is given twice
          {"n":1,"later":1}| the field 'later' is unknown in version 1 of the service
          {"n":1,"é":1}| the field '?' is unknown in version 1 of the service
          {"n":1,"color":"BLUE"}| the field 'color' must be one of "RED"
          {"n":1,"words":["a",null]}| the field 'words.1' must be a string in quotes
          {"n":1,"words":["\\ud800"]}| the field 'words.0' is not valid Unicode
          {"money":1e999999999}| the field 'money' must be a number like 12.50, with at most 100 digits on either side and no exponent
          {"n":"a",}| it is not valid JSON
          {"n":1}{}| it is not valid JSON
          {"n":1,"words":[| it is not valid JSON
          """)
  void errorsAreFixed(String json, String expected) {
    assertThat(error(json.getBytes(UTF_8))).isEqualTo(expected);
  }

  @Test
  void hugeAndBinaryInputIsRefused() {
    assertThat(error(("[".repeat(50_000) + "]".repeat(50_000)).getBytes(UTF_8)))
        .contains("32 levels");
    assertThat(error(("{\"n\":" + "9".repeat(1_000_000) + "}").getBytes(UTF_8)))
        .contains("32 bits");
    assertThat(error("{}".getBytes(StandardCharsets.UTF_16))).isEqualTo("it is not UTF-8");
  }

  @Test
  void typesWithoutAnEncodingAreNamed() {
    assertThatThrownBy(() -> Codecs.of(Floating.class, ""))
        .hasMessageStartingWith("Floating.price has the type java.lang.Double");
    assertThatThrownBy(() -> Codecs.of(Hashed.class, ""))
        .hasMessageStartingWith("Hashed.tags has the type java.util.HashSet");
    assertThatThrownBy(() -> Codecs.of(Tree.class, ""))
        .hasMessageStartingWith("Tree.children is in a type that contains itself");
    assertThatThrownBy(() -> Codecs.of(Late.class, ""))
        .hasMessageStartingWith("Late.at has @Since");
  }

  @Test
  void keysSortAsTheirValues() {
    KeyCodec codec = KeyCodec.of(Pair.class, "");
    List<Pair> pairs =
        List.of(
            new Pair("", 5),
            new Pair("a", -1),
            new Pair("a", 0),
            new Pair("a\0", -5),
            new Pair("ab", 1),
            new Pair("é", 0));
    List<byte[]> keys = pairs.stream().map(each -> codec.encode(new byte[0], each)).toList();
    assertThat(keys)
        .isSortedAccordingTo(Arrays::compareUnsigned)
        .map(key -> codec.decode(key, 0))
        .isEqualTo(pairs);
    assertThat(keys.get(4)).asHexString().isEqualTo("6263008000000000000001");
  }

  private static String roundTrip(Object value) {
    Codec codec = Codecs.of(value.getClass(), "");
    byte[] json = CanonicalJson.write("", codec, value, 1);
    assertThat(CanonicalJson.read(json, 0, codec, 1)).isEqualTo(value);
    return new String(json, UTF_8).replace("\"", "");
  }

  @Test
  void everyTimeHasAnEncoding() {
    assertThat(CanonicalJson.read("\"-PT5S\"".getBytes(UTF_8), 0, Codecs.of(Duration.class, ""), 1))
        .isEqualTo(Duration.ofSeconds(-5));
    assertThat(
            CanonicalJson.read(
                "\"+010000-01-01T00:00:00.000Z\"".getBytes(UTF_8),
                0,
                Codecs.of(Instant.class, ""),
                1))
        .hasToString("+10000-01-01T00:00:00Z");
    assertThat(
            Stream.of(
                    Instant.MAX,
                    Instant.MIN,
                    OffsetDateTime.parse("9999-12-31T23:00:00-05:00").toInstant(),
                    OffsetDateTime.parse("0000-01-01T00:00:00+01:00").toInstant(),
                    LocalDate.MAX,
                    LocalDate.MIN,
                    ChronoUnit.FOREVER.getDuration(),
                    Duration.ofSeconds(Long.MIN_VALUE))
                .map(CanonicalJsonTest::roundTrip))
        .containsExactly(
            "+1000000000-12-31T23:59:59.999999999Z",
            "-1000000000-01-01T00:00:00Z",
            "+10000-01-01T04:00:00Z",
            "-0001-12-31T23:00:00Z",
            "+999999999-12-31",
            "-999999999-01-01",
            "PT2562047788015215H30M7.999999999S",
            "PT-2562047788015215H-30M-8S");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          pay { "b": [2, 1, {"y":null, "x":1.50}], "\\u0061": "\\/" }| pay {"a":"/","b":[2,1,{"x":1.50,"y":null}]}
          pay {"a": | pay {"a":
          pay "\\ud800"| pay "\\ud800"
          """)
  void normalFormIsFixed(String command, String expected) {
    assertThat(TypedCalls.normalForm(command.getBytes(UTF_8))).asString(UTF_8).isEqualTo(expected);
  }
}
