package io.barnabas.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.Mirror;
import io.barnabas.metadata.MirrorChange;
import io.barnabas.metadata.MirrorSource;
import io.barnabas.mirror.commands.MirrorRequest;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsResponseData;
import org.junit.jupiter.api.Test;

class MirrorChangesTest {
  @Test
  void theAuditAndTheRecordsTextHaveNoCredentials() {
    Map<String, String> settings = Map.of("password", "secret");
    Mirror mirror = new Mirror("m", new MirrorSource("n1:9092", settings), ".*", 0, true, false);
    var update =
        new MirrorRequest.Update(
            "m", Optional.empty(), Optional.of(settings), Optional.empty(), Optional.empty());

    assertThat(audited(new MirrorRequest.Create(mirror)))
        .containsExactly(
            "created the mirror m of the topics .* at n1:9092, with its ACLs and quotas");
    assertThat(audited(update))
        .containsExactly("changed settings of the mirror m: client settings");
    assertThat(update + " " + MirrorChange.of(mirror).record()).doesNotContain("secret");
  }

  private static Stream<String> audited(MirrorRequest request) {
    return new MirrorChanges()
        .changes(
            request.addTo(new AlterPartitionReassignmentsRequestData()),
            new AlterPartitionReassignmentsResponseData(),
            ClusterImage.empty("c"))
        .map(Object::toString);
  }
}
