package io.barnabas.net.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.net.ClientActivity;
import io.barnabas.net.RefusedRequest;
import io.barnabas.world.Counters;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.DescribeGroupsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

class ResponseErrorsTest {
  private static final short NOT_FOUND = Errors.GROUP_ID_NOT_FOUND.code();

  private static List<RefusedRequest> refusalsIn(ApiMessage response) {
    List<RefusedRequest> refusals = new ArrayList<>();
    ClientActivity client =
        new ClientActivity() {
          @Override
          public void recordRefusal(RefusedRequest request) {
            refusals.add(request);
          }
        };
    new ResponseErrors(new Counters(), ApiKeys.forId(response.apiKey())).count(response, client);
    return refusals;
  }

  @Test
  void describingAClassicGroupIsRefusedOnlyIfTheSecondRequestFailsToo() {
    var first = new ConsumerGroupDescribeResponseData();
    first
        .groups()
        .add(new ConsumerGroupDescribeResponseData.DescribedGroup().setErrorCode(NOT_FOUND));
    var second = new DescribeGroupsResponseData();
    second.groups().add(new DescribeGroupsResponseData.DescribedGroup().setErrorCode(NOT_FOUND));

    assertThat(refusalsIn(first)).isEmpty();
    assertThat(refusalsIn(second)).hasSize(1);
  }

  @Test
  void creatingAnExistingTopicIsNoRefusal() {
    assertThat(refusalsIn(creation(Errors.TOPIC_ALREADY_EXISTS))).isEmpty();
    assertThat(refusalsIn(creation(Errors.POLICY_VIOLATION))).hasSize(1);
  }

  private static CreateTopicsResponseData creation(Errors error) {
    var response = new CreateTopicsResponseData();
    response
        .topics()
        .add(
            new CreateTopicsResponseData.CreatableTopicResult()
                .setName("orders")
                .setErrorCode(error.code()));
    return response;
  }
}
