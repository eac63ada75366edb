package io.barnabas.replica.manager;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.world.simulated.fixtures.Heaps;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.Test;

class ImageDiffTest {
  private static final int TOPICS = 10_000;

  private final Random random = new Random(1);
  private final ClusterImage large =
      ClusterImage.empty("cluster")
          .apply(IntStream.range(0, TOPICS).mapToObj(i -> creation("t" + i)).toList());
  private final ImageDiff diff = new ImageDiff(new NodeInImage(1, _ -> Map.of(), Optional.empty()));

  ImageDiffTest() {
    assertThat(changedIn(large)).hasSize(TOPICS);
    diff.endPass(large);
  }

  private MetadataRecord creation(String name) {
    return new MetadataRecord.TopicCreated(name, new Uuid(random.nextLong(), random.nextLong()));
  }

  private List<String> changedIn(ClusterImage image) {
    return diff.beginPass(image, false).stream().map(each -> each.now().name()).toList();
  }

  @Test
  void aPassDoesNotVisitAllTopicsToFindTheChangedOnes() {
    ClusterImage next = large.apply(List.of(creation("new")));

    assertThat(changedIn(large)).isEmpty();
    assertThat(changedIn(next)).containsExactly("new");
    assertThat(Heaps.allocatedBy(() -> changedIn(large))).isLessThan(TOPICS / 10);
    assertThat(Heaps.allocatedBy(() -> changedIn(next))).isLessThan(10 * TOPICS);
  }

  @Test
  void anUnchangedTopicIsInAPassIfItsSettingsHaveChangedOrItMustBeCheckedAgain() {
    var resource = new ConfigResource(ConfigResource.Type.TOPIC, "t1");
    var setting = new MetadataRecord.ConfigChanged(resource, "retention.ms", Optional.of("1"));

    assertThat(changedIn(large.apply(List.of(setting)))).containsExactly("t1");
    diff.recheckTopic(large.topicByName("t2").orElseThrow().id());
    assertThat(changedIn(large)).containsExactly("t2");
  }
}
