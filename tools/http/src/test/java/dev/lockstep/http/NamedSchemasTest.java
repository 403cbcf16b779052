package dev.lockstep.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import org.junit.jupiter.api.Test;

class NamedSchemasTest {
  private final ObjectNode components = JsonNodeFactory.instance.objectNode();

  /** With single quotes, and without the path of the components. */
  private String hoist(String schema) {
    return new NamedSchemas(components)
        .hoist(schema.replace('\'', '"'))
        .toString()
        .replace("#/components/schemas/", "")
        .replace('"', '\'');
  }

  @Test
  void equalSchemasShareANameAndOthersGetANumber() {
    assertThat(hoist("{'items':{'title':'A','type':'object'}}"))
        .isEqualTo("{'items':{'$ref':'A'}}");
    assertThat(hoist("{'title':'A','type':'object','nullable':true}"))
        .isEqualTo("{'nullable':true,'allOf':[{'$ref':'A'}]}");
    assertThat(hoist("{'additionalProperties':{'title':'A','type':'string'}}")).contains("'A2'");
    assertThat(hoist("{'properties':{'title':{'title':'B<A>'}}}"))
        .isEqualTo("{'properties':{'title':{'$ref':'B_A_'}}}");
    assertThat(components.fieldNames()).toIterable().containsExactly("A", "A2", "B_A_");
  }

  @Test
  void discriminatorMapsEachTagToItsSchema() {
    hoist("{'title':'A'}");
    assertThat(
            hoist(
                "{'oneOf':[{'title':'A','properties':{'kind':{'enum':['a']}}}],'discriminator':{'propertyName':'kind'}}"))
        .isEqualTo(
            "{'oneOf':[{'$ref':'A2'}],'discriminator':{'propertyName':'kind','mapping':{'a':'A2'}}}");
  }

  @Test
  void aNullableEnumListsNull() {
    assertThat(hoist("{'items':{'type':'string','enum':['a'],'nullable':true}}"))
        .contains("'enum':['a',null]");
    assertThat(hoist("{'type':'string','enum':['a']}")).contains("'enum':['a']");
  }
}
