package io.barnabas.schemas.rest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.barnabas.net.Access;
import io.barnabas.reports.schemas.SchemaRequest;
import io.barnabas.schemas.state.Registry;
import io.barnabas.schemas.state.SchemaRecord;
import io.barnabas.world.heap.HeapLease;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The time and the heap that requests and records may take. */
class WorkBoundsTest {
  private static final String INT = "{\"schema\":\"\\\"int\\\"\"}";

  private static Outcome decide(Registry registry, String line, String body, boolean mayParse) {
    String[] parts = line.split(" ", 2);
    Target target = Routes.find(new RestRequest(new SchemaRequest(parts[0], parts[1], body), true));
    return target
        .endpoint()
        .apply(
            new RestCall(
                target,
                registry,
                new ServiceState("cluster", true, true),
                new SubjectAcls(Access.UNLIMITED),
                new SchemaParser(
                    registry.index(), new NormalForms(), HeapLease.unlimited(), mayParse)));
  }

  @Test
  void readsAndKnownTextsAreServedWithoutTheParser() {
    String register = "POST /subjects/a/versions";
    Registry registry =
        Registry.EMPTY.replay(decide(Registry.EMPTY, register, INT, true).records().getFirst(), 0);
    for (String line :
        new String[] {register, "POST /subjects/a", "GET /subjects/a/versions/latest"}) {
      assertThat(decide(registry, line, INT, false).response().body()).contains("\"id\":1");
    }
    assertThatThrownBy(() -> decide(registry, register, INT.replace("int", "long"), false))
        .isInstanceOf(SchemaParser.ParsingNeededException.class);
    String large = INT.replace("}", ",\"metadata\":{\"a\":\"" + "a".repeat(200_000) + "\"}}");
    assertThatThrownBy(() -> decide(registry, "POST /subjects/a", large, false))
        .isInstanceOf(SchemaParser.ParsingNeededException.class);
  }

  @Test
  void aTopicFullOfOtherDataIsCountedInBoundedHeap() {
    Registry registry = Registry.EMPTY;
    for (int offset = 0; offset < 1_000; offset++) {
      String key = "k".repeat(2_000) + offset;
      registry = registry.replay(new SchemaRecord(key, Optional.of("text")), offset);
    }
    assertThat(registry.heapBytes()).isLessThanOrEqualTo(1 << 20);
    assertThat(decide(registry, "GET /unsupported", "", false).response().body())
        .startsWith("{\"count\":1000,\"records\":[{\"offset\":0,");
  }
}
