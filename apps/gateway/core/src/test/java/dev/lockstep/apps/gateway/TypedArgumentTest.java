package dev.lockstep.apps.gateway;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.lockstep.api.InvocationException;
import dev.lockstep.typed.RefusedException;
import dev.lockstep.typed.ServiceDescription;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TypedArgumentTest {
  private static final Map<String, String> SCHEMAS =
      Map.of(
          "text",
          "{\"type\":\"string\"}",
          "maybe",
          "{\"type\":\"string\",\"nullable\":true}",
          "decimal",
          "{\"type\":\"number\"}",
          "list",
          "{\"type\":\"array\",\"items\":{\"type\":\"number\"}}",
          "map",
          "{\"type\":\"object\",\"additionalProperties\":{\"type\":\"number\"}}",
          "record",
          """
          {"type": "object", "properties": {"value": {"type": "string"}, "sum": {"type": "number"}}}
          """,
          "sealed",
          """
          {"discriminator": {"propertyName": "type"}, "oneOf": [
            {"type": "object", "properties": {"type": {"enum": ["A"]}, "x": {"type": "string"}}},
            {"type": "object", "properties": {"type": {"enum": ["B"]}, "x": {"type": "number"}}}]}
          """);

  private static TypedArgument argument(String type) {
    return new TypedArgument(
        new ServiceDescription.Operation(
            "m", false, Optional.of(SCHEMAS.get(type)), Optional.empty()),
        () -> 1000);
  }

  private static String sent(String type, String body) {
    return new String(argument(type).command(body.getBytes(UTF_8)), UTF_8).substring(2).strip();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          text    | { "value" : "é\\ud800}" }           | "é\\ud800}"
          text    | "bare"                              | "bare"
          text    | {"value":null}                      | null
          maybe   | {}                                  | null
          decimal | 0E-8                                | 0.00000000
          decimal | {"value":5e-05}                     | 0.00005
          decimal | "12.50"                             | 12.50
          decimal | -0.0                                | -0.0
          list    | {"value":[1, "-2\\u0030",1.5E+2 ]}  | [1, -20,150 ]
          map     | {"value":"1","é":5e-7}              | {"value":1,"é":0.0000005}
          record  | {"value":"1e1","sum":"1e1","y":1e1} | {"value":"1e1","sum":10,"y":1e1}
          sealed  | {"x":"1","type":"A"}                | {"x":"1","type":"A"}
          sealed  | {"x":"1","type":"B"}                | {"x":1,"type":"B"}
          sealed  | {"x":"1","type":"C"}                | {"x":"1","type":"C"}
          text    | {"value":"a"} 1                     | {"value":"a"} 1
          list    | [1e1,                               | [1e1,
          """)
  void replicasGetTheFormThatTheyKnow(String type, String body, String expected) {
    assertThat(sent(type, body)).isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          text    | {}                        | the one field 'value'
          maybe   | {"other":"a"}             | the one field 'value'
          text    | {"value":"a","value":"b"} | the one field 'value'
          decimal | 1e100                     | the argument must be a number
          decimal | 1e-101                    | at most 100 digits
          decimal | 1e999999999               | at most 100 digits
          list    | [1,"NaN"]                 | the field '1' must be a number
          record  | {"sum":"1,\\"x\\":2"}     | the field 'sum' must be a number
          """)
  void theGatewayExplainsWhatItCannotConvert(String type, String body, String message) {
    assertThatThrownBy(() -> sent(type, body))
        .isInstanceOf(RefusedException.class)
        .hasMessageContaining(message);
  }

  @Test
  void expansionEndsAtTheLimits() {
    assertThat(sent("decimal", "1e99")).hasSize(100);
    assertThat(sent("decimal", "1e-100")).hasSize(102);
    assertThatThrownBy(() -> sent("list", "[" + "1e99,".repeat(20) + "0]"))
        .isInstanceOf(InvocationException.class)
        .hasMessageContaining("1000 bytes");
  }

  @Test
  void bytesThatAreNoTextReachTheReplicasUnchanged() {
    assertThat(argument("text").command(new byte[] {'"', -1, '"'})).endsWith('"', -1, '"');
  }

  @Test
  void onlyWhatIsNoObjectIsDescribedAsAField() {
    assertThat(argument("text").schema().orElseThrow())
        .isEqualTo(
            "{\"type\":\"object\",\"title\":\"MArgument\",\"properties\":{\"value\":{\"type\":\"string\"}},\"required\":[\"value\"]}");
    assertThat(argument("maybe").schema().orElseThrow()).doesNotContain("required");
    assertThat(argument("map").schema()).contains(SCHEMAS.get("map"));
    assertThat(argument("sealed").schema().orElseThrow()).doesNotContain("MArgument");
  }
}
