package io.barnabas.metadata.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.MetadataRecord;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class AppliedQuotaTest {
  private static final String KEY = "producer_byte_rate";
  private static final Optional<String> USER = Optional.of("u");
  private static final Optional<String> CLIENT = Optional.of("c");

  /** The entities in Kafka's order, and who shares the quota of each. */
  private static final List<Entity> ORDER =
      List.of(
          new Entity(List.of("u", "c"), USER, CLIENT),
          new Entity(List.of("u", "default"), USER, CLIENT),
          new Entity(List.of("u", "-"), USER, Optional.empty()),
          new Entity(List.of("default", "c"), USER, CLIENT),
          new Entity(List.of("default", "default"), USER, CLIENT),
          new Entity(List.of("default", "-"), USER, Optional.empty()),
          new Entity(List.of("-", "c"), Optional.empty(), CLIENT),
          new Entity(List.of("-", "default"), Optional.empty(), CLIENT));

  private record Entity(List<String> parts, Optional<String> user, Optional<String> clientId) {
    MetadataRecord quota(String key, double value) {
      Map<String, @Nullable String> entries = new HashMap<>();
      put(entries, "user", parts.getFirst());
      put(entries, "client-id", parts.getLast());
      return new MetadataRecord.QuotaChanged(
          new ClientQuotaEntity(entries), key, Optional.of(value));
    }

    private static void put(Map<String, @Nullable String> entries, String type, String part) {
      if (!part.equals("-")) {
        entries.put(type, part.equals("default") ? null : part);
      }
    }
  }

  private static Optional<AppliedQuota> find(ClusterImage image) {
    return AppliedQuota.find(image.security(), KEY, "u", "c");
  }

  @Test
  void theNearestOfItsKindCounts() {
    ClusterImage image =
        ClusterImage.empty("cluster")
            .apply(
                List.of(
                    ORDER.getFirst().quota("consumer_byte_rate", 1),
                    new Entity(List.of("other", "c"), USER, CLIENT).quota(KEY, 1)));
    assertThat(find(image)).isEmpty();
    List<Entity> farthestFirst = new ArrayList<>(ORDER);
    Collections.reverse(farthestFirst);
    double value = 1;
    for (Entity entity : farthestFirst) {
      value++;
      image = image.apply(List.of(entity.quota(KEY, value)));
      assertThat(find(image))
          .contains(new AppliedQuota(KEY, value, entity.user(), entity.clientId()));
    }
  }
}
