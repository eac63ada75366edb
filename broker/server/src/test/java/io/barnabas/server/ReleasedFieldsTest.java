package io.barnabas.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.balancer.moves.BalancerRequest;
import io.barnabas.metadata.Cause;
import io.barnabas.metadata.ManagedMove;
import io.barnabas.metadata.Mirror;
import io.barnabas.metadata.MirrorSource;
import io.barnabas.metadata.cluster.IntendedVoters;
import io.barnabas.metadata.cluster.UpgradeProgress;
import io.barnabas.metadata.partition.IsrCausesField;
import io.barnabas.mirror.commands.MirrorRequest;
import io.barnabas.reports.node.SamplesQuery;
import io.barnabas.reports.tags.OperationFields;
import io.barnabas.reports.tags.TaggedField;
import io.barnabas.security.credentials.UserRole;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Collectors;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.AlterPartitionRequestData;
import org.apache.kafka.common.message.DescribeQuorumResponseData;
import org.apache.kafka.common.message.DescribeUserScramCredentialsResponseData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.protocol.Message;
import org.junit.jupiter.api.Test;

/** The tags and bytes that released nodes and commands send, and therefore expect. */
class ReleasedFieldsTest {
  @Test
  void commandsForMirrors() {
    List<MirrorRequest> all =
        List.of(
            new MirrorRequest.Create(
                new Mirror("m", new MirrorSource("s:1", Map.of("k", "v")), "t", 0, true, false)),
            new MirrorRequest.Update(
                "m",
                Optional.of("s:2"),
                Optional.of(Map.of("k", "v")),
                Optional.empty(),
                Optional.of(5L)),
            new MirrorRequest.Pause("m"),
            new MirrorRequest.Resume("m"),
            new MirrorRequest.Delete("m"),
            new MirrorRequest.Promote("m", List.of("t"), true),
            new MirrorRequest.Promote("m", List.of("t"), false, true),
            new MirrorRequest.CancelPromotion("m"));
    List<String> sent = new ArrayList<>();
    for (MirrorRequest each : all) {
      var carrier = each.addTo(new AlterPartitionReassignmentsRequestData());
      assertThat(MirrorRequest.in(carrier)).contains(each);
      sent.add(fields(carrier));
    }

    assertThat(sent)
        .containsExactly(
            "10001:016d00016d03733a3101016b0176017400000000000000000100",
            "10001:016d010103733a320101016b017600010000000000000005",
            "10001:016d02",
            "10001:016d03",
            "10001:016d04",
            "10001:016d0501017401",
            "10001:016d0701017400",
            "10001:016d06");
  }

  @Test
  void commandsForTheBalancer() {
    List<BalancerRequest> all =
        List.of(
            new BalancerRequest.Queue(
                Cause.of(Cause.Type.REPLICAS_REQUESTED), new ManagedMove.Pace(3, 1), List.of(4L)),
            new BalancerRequest.Pause(),
            new BalancerRequest.Resume(),
            new BalancerRequest.Cancel(),
            new BalancerRequest.Maintenance(2, true),
            new BalancerRequest.Pins(Optional.of("t"), Optional.of(1), true));
    List<String> sent = new ArrayList<>();
    for (BalancerRequest each : all) {
      var carrier = each.addTo(new AlterPartitionReassignmentsRequestData());
      assertThat(BalancerRequest.in(carrier)).contains(each);
      sent.add(fields(carrier));
    }

    assertThat(sent)
        .containsExactly(
            "10000:002d000000000000000000000301010000000000000004",
            "10000:01",
            "10000:02",
            "10000:03",
            "10000:040201",
            "10000:05010174010000000101");
  }

  @Test
  void aQuery() {
    var carrier = OperationFields.toDescribeClusterRequest(new SamplesQuery(1, 2));

    assertThat(fields(carrier))
        .isEqualTo(
            "10000:53616d706c65735175657279"
                + " 10001:7b2261667465724d73223a312c226c696d6974223a327d");
  }

  @Test
  void theQuorumsDescription() {
    var response = new DescribeQuorumResponseData();
    var progress = new UpgradeProgress((short) 1, (short) 2, OptionalLong.of(3), "x");
    var voters = new IntendedVoters(List.of(1, 2), List.of(3), 4);
    progress.addTo(response);
    voters.addTo(response);

    assertThat(fields(response))
        .isEqualTo(
            "10000:00010002000000000000000378"
                + " 10020:0000000100000002"
                + " 10021:00000003"
                + " 10022:00000004");
    assertThat(UpgradeProgress.readFrom(response)).contains(progress);
    assertThat(IntendedVoters.readFrom(response)).isEqualTo(voters);
  }

  @Test
  void theRolesOfAUser() {
    var user = new DescribeUserScramCredentialsResponseData.DescribeUserScramCredentialsResult();
    List.of(UserRole.values()).forEach(role -> role.addTo(user));

    assertThat(fields(user)).isEqualTo("10030: 10031: 10032:");
    assertThat(UserRole.in(user)).containsExactly(UserRole.values());
  }

  @Test
  void replication() {
    var fetched = new FetchRequestData.FetchPartition();
    TaggedField.COMPACTED_END.putLong(fetched, 9);
    var proposed = new AlterPartitionRequestData.PartitionData();
    IsrCausesField.add(proposed, List.of(Cause.of(Cause.Type.FOLLOWER_SLOW, 1, 2, 3)));

    assertThat(fields(fetched)).isEqualTo("10000:0000000000000009");
    assertThat(TaggedField.COMPACTED_END.findLong(fetched)).hasValue(9);
    assertThat(fields(proposed)).isEqualTo("10000:011c020203");
  }

  private static String fields(Message message) {
    return message.unknownTaggedFields().stream()
        .map(field -> field.tag() + ":" + HexFormat.of().formatHex(field.data()))
        .collect(Collectors.joining(" "));
  }
}
