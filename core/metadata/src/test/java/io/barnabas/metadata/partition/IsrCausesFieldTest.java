package io.barnabas.metadata.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.metadata.Cause;
import java.util.List;
import java.util.SplittableRandom;
import org.apache.kafka.common.message.AlterPartitionRequestData.PartitionData;
import org.junit.jupiter.api.Test;

class IsrCausesFieldTest {
  private static final Cause SLOW = Cause.of(Cause.Type.FOLLOWER_SLOW, 300, 30_000, 1L << 40);

  @Test
  void aLeaderNamesOnlyWhatItCanKnow() {
    assertThat(IsrCausesField.add(new PartitionData(), List.of()).unknownTaggedFields()).isEmpty();
    List<Cause> named = List.of(SLOW, Cause.of(Cause.Type.CRASH, 2));
    assertThat(IsrCausesField.readFrom(IsrCausesField.add(new PartitionData(), named)))
        .containsExactly(SLOW);
  }

  @Test
  void noBytesFailAProposal() {
    for (int seed = 0; seed < 2_000; seed++) {
      SplittableRandom random = new SplittableRandom(seed);
      PartitionData partition = IsrCausesField.add(new PartitionData(), List.of(SLOW, SLOW));
      byte[] bytes = partition.unknownTaggedFields().getFirst().data();
      for (int i = random.nextInt(4); i >= 0; i--) {
        bytes[random.nextInt(bytes.length)] = (byte) random.nextInt();
      }
      assertThat(IsrCausesField.readFrom(partition))
          .allMatch(cause -> cause.type().name().startsWith("FOLLOWER_"));
    }
  }
}
