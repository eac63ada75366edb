package io.barnabas.metadata;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import java.lang.reflect.Proxy;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;
import org.pcollections.HashTreePMap;
import org.pcollections.PMap;

class TopicMapTest {
  private final Random random = new Random(1);
  private final List<Uuid> ids =
      Stream.generate(() -> new Uuid(random.nextLong(), random.nextLong())).limit(600).toList();

  @Test
  @SuppressWarnings("unchecked") // A proxy has no type arguments.
  void findingDeletedTopicsDoesNotVisitThePartitionsOfChangedOnes() {
    var unreadable =
        (PMap<Integer, PartitionImage>)
            Proxy.newProxyInstance(
                PMap.class.getClassLoader(),
                new Class<?>[] {PMap.class},
                (_, method, _) -> fail("The partitions got a call of " + method.getName()));
    TopicMap before = TopicMap.EMPTY.plus(new TopicImage("t", ids.getFirst(), unreadable));
    TopicMap after = before.plus(new TopicImage("t", ids.getFirst(), HashTreePMap.empty()));

    assertThat(after.deletedSince(before)).isEmpty();
  }

  @Test
  void randomChangesGiveTheContentAndTheDifferencesOfAPlainMap() {
    TopicMap map = TopicMap.EMPTY;
    Map<Uuid, TopicImage> plain = new HashMap<>();
    for (int round = 0; round < 100; round++) {
      TopicMap before = map;
      Map<Uuid, TopicImage> plainBefore = Map.copyOf(plain);
      for (int changes = random.nextInt(40); changes > 0; changes--) {
        Uuid id = ids.get(random.nextInt(ids.size()));
        if (random.nextInt(3) == 0) {
          map = map.minus(id);
          plain.remove(id);
        } else {
          TopicImage topic = new TopicImage("t" + random.nextInt(2), id, HashTreePMap.empty());
          map = map.plus(topic);
          plain.put(id, topic);
        }
      }

      assertThat(map.equals(plain) && plain.equals(map)).isTrue();
      assertThat(map.differingFrom(before))
          .containsExactlyInAnyOrderElementsOf(
              plain.values().stream().filter(it -> !it.equals(plainBefore.get(it.id()))).toList());
      assertThat(map.deletedSince(before))
          .containsExactlyInAnyOrderElementsOf(
              plainBefore.values().stream().filter(it -> !plain.containsKey(it.id())).toList());
    }
  }
}
