package io.barnabas.reports.tags;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.reports.OperationRequest;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.message.BrokerRegistrationRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.MessageUtil;
import org.junit.jupiter.api.Test;

class TaggedFieldTest {
  @OperationRequest.Named(value = "Change", version = 1)
  private record NewerChange() implements OperationRequest<String> {}

  private static Stream<String> messages(TaggedField field) {
    return Stream.of(field.messages().split(", ", -1));
  }

  @Test
  void noMessageHasATagTwice() {
    assertThat(
            Stream.of(TaggedField.values())
                .flatMap(field -> messages(field).map(each -> each + " " + field.number())))
        .doesNotHaveDuplicates();
  }

  @Test
  void everyMessageIsOneOfKafkas() {
    List<String> known =
        Stream.of(ApiKeys.values())
            .flatMap(api -> Stream.of(api.name + "Request", api.name + "Response"))
            .toList();

    assertThat(Stream.of(TaggedField.values()).flatMap(TaggedFieldTest::messages))
        .isSubsetOf(known);
  }

  @Test
  void releasedTagsKeepTheirNumbers() {
    assertThat(Stream.of(TaggedField.values()).map(field -> field + "=" + field.number()))
        .contains(
            """
            OPERATION_NAME=10000 OPERATION_REQUEST=10001 OPERATION_RESPONSE=10000
            BALANCER_REQUEST=10000 MIRROR_REQUEST=10001
            UPGRADE_PROGRESS=10000 CONTROLLERS=10020 NAMED_VOTERS=10021 BOOTSTRAP_SERVERS=10022
            CONTROLLER_TASKS=10030 CONFLICTING_NODES=10040
            NODE_USER=10030 SUPER_USER=10031 CALLING_USER=10032
            IMAGE_VERSION=10000 USED_EPOCH=10000 UNFLUSHED_TOPICS=10001 BEGUN_REGISTRATIONS=10002
            STALE_DIRECTORIES=10003 FULL_DIRECTORIES=10004 RESTORED=10005
            ISR_CAUSES=10000 COMPACTED_END=10000 RANGE_NOT_BEFORE=10000 RANGE_CAUSE=10001
            DELIVERY_LIMIT=10000 STATE_EPOCH=10000 TOPOLOGY_DESCRIPTION=10000\
            """
                .split("\\s", -1));
  }

  @Test
  void fieldsMayBeAddedInAnyOrder() {
    var sent = new BrokerRegistrationRequestData();
    TaggedField.RESTORED.mark(sent);
    TaggedField.USED_EPOCH.putLong(sent, 7);
    ByteBufferAccessor bytes = MessageUtil.toByteBufferAccessor(sent, (short) 0);

    var read = new BrokerRegistrationRequestData(bytes, (short) 0);

    assertThat(TaggedField.RESTORED.isIn(read)).isTrue();
    assertThat(TaggedField.USED_EPOCH.findLong(read)).hasValue(7);
    assertThat(TaggedField.USED_EPOCH.findInt(read)).as("a field of another size").isEmpty();
    assertThat(TaggedField.STALE_DIRECTORIES.find(read)).isEmpty();
  }

  @Test
  void aLaterVersionHasANameThatOlderNodesDoNotKnow() {
    var carrier = OperationFields.toDescribeClusterRequest(new NewerChange());

    assertThat(OperationFields.name(carrier)).contains("Change/1");
  }
}
