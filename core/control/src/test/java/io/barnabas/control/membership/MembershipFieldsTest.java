package io.barnabas.control.membership;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.BrokerHeartbeatRequestData;
import org.apache.kafka.common.message.BrokerRegistrationRequestData;
import org.apache.kafka.common.protocol.Message;
import org.junit.jupiter.api.Test;

/** The tags and bytes that released brokers send, and released controllers expect. */
class MembershipFieldsTest {
  private static final Uuid ID = new Uuid(1, 2);

  @Test
  void aRegistration() {
    var request = new BrokerRegistrationRequestData();
    MembershipFields.addUsedEpoch(request, 7, Set.of(ID));
    MembershipFields.addUnflushedTopics(request, Set.of());
    StaleDirectories.addTo(request, Map.of(ID, new DirectoryUse(3, Set.of(), Set.of())));

    assertThat(fields(request))
        .isEqualTo(
            "10000:0000000000000007"
                + " 10001:"
                + " 10002:00000000000000010000000000000002"
                + " 10003:00000000000000010000000000000002000000000000000300000000");
    assertThat(MembershipFields.usedEpoch(request)).hasValue(7);
    assertThat(MembershipFields.unflushedTopics(request)).contains(Set.of());
  }

  @Test
  void aHeartbeat() {
    var request = new BrokerHeartbeatRequestData();
    MembershipFields.addFullDirectories(request, List.of(ID));

    assertThat(fields(request)).isEqualTo("10004:00000000000000010000000000000002");
    assertThat(MembershipFields.fullDirectories(request)).containsExactly(ID);
  }

  private static String fields(Message message) {
    return message.unknownTaggedFields().stream()
        .map(field -> field.tag() + ":" + HexFormat.of().formatHex(field.data()))
        .collect(Collectors.joining(" "));
  }
}
