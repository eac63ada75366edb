package io.barnabas.clusters.schemas;

import static io.barnabas.clusters.schemas.Rest.record;
import static io.barnabas.clusters.schemas.Rest.schema;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** Stored versions are found in their other spellings, and keep their IDs despite their flaws. */
class StoredVersionsTest {
  private static final String PROTOBUF = "'schemaType':'PROTOBUF'";

  @Test
  void aCompiledMapFindsItsTextOnlyWithNormalizeAndUnlessItIsAVersionItself() {
    String cart = "syntax = 'proto3'; message Cart { %s message Line {} message Note {} }";
    String compiled =
        cart.formatted(
            "repeated .Cart.TagsEntry tags = 1;"
                + " message TagsEntry { option map_entry = true; bool key = 1; bool value = 2; }");
    Rest.run(rest -> {
      rest.register("a", cart.formatted("map<bool, bool> tags = 1;"), PROTOBUF);
      String body = schema(compiled, PROTOBUF);
      assertThat(rest.ok("POST /subjects/a?normalize=true", body)).contains("'version':1,");
      rest.refused(40403, "POST /subjects/a", body);

      rest.register("a", compiled, PROTOBUF);
      assertThat(rest.ok("POST /subjects/a?normalize=true", body)).contains("'version':2,");
    });
  }

  @Test
  void aStoredWrongDefaultKeepsItsIdButNoReaderMayDependOnIt() {
    String flawed = record("x?").replace(":0", ":null");
    Rest.run(rest -> {
      rest.produceVersion("a", 1, 7, flawed, false);
      rest.takeOver();
      assertThat(rest.register("a", flawed)).isEqualTo(7);
      rest.register("a", flawed.replace("]", ",{'name':'y','type':'int','default':0}]"));

      rest.register("b", record());
      rest.refused(42201, "POST /subjects/b/versions", schema(flawed));
      rest.ok("PUT /config/b", "{'validateNewSchemas':false}");
      assertThat(rest.refused(409, "POST /subjects/b/versions", schema(flawed)))
          .contains("INVALID_DEFAULT_VALUE at R.x");
    });
  }
}
