package io.barnabas.net;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Optional;
import org.apache.kafka.common.message.DescribeAclsRequestData;
import org.apache.kafka.common.message.DescribeAclsResponseData;
import org.apache.kafka.common.message.DescribeUserScramCredentialsRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.RequestUtils;
import org.junit.jupiter.api.Test;

class ErrorResponsesTest {
  private static final short VERSION = 3;
  private static final byte UNKNOWN = 0;
  private static final byte ANY = 1;
  private static final Errors ERROR = Errors.CLUSTER_AUTHORIZATION_FAILED;

  private static Optional<ApiMessage> refuse(byte operation) {
    RequestHeader header = new RequestHeader(ApiKeys.DESCRIBE_ACLS, VERSION, "client", 1);
    DescribeAclsRequestData request =
        new DescribeAclsRequestData()
            .setResourceTypeFilter(ANY)
            .setPermissionType(ANY)
            .setOperation(operation);
    return ErrorResponses.of(
        RequestUtils.serialize(header.data(), header.headerVersion(), request, VERSION), ERROR);
  }

  @Test
  void aRequestForAllScramUsersCanBeRefused() {
    RequestHeader header =
        new RequestHeader(ApiKeys.DESCRIBE_USER_SCRAM_CREDENTIALS, (short) 0, "client", 1);
    var request = new DescribeUserScramCredentialsRequestData().setUsers(null);
    assertThat(
            ErrorResponses.of(
                RequestUtils.serialize(header.data(), header.headerVersion(), request, (short) 0),
                ERROR))
        .isPresent();
  }

  @Test
  void aRefusedRequestWithInvalidValuesHasNoResponseAndIsNoDefect() {
    assertThat((DescribeAclsResponseData) refuse(ANY).orElseThrow())
        .returns(ERROR.code(), DescribeAclsResponseData::errorCode);
    assertThat(refuse(UNKNOWN)).isEmpty();
  }
}
