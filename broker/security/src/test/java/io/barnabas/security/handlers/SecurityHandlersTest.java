package io.barnabas.security.handlers;

import static io.barnabas.api.simulated.ControlNode.ask;
import static io.barnabas.api.simulated.ControlNode.run;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.message.CreateAclsRequestData;
import org.apache.kafka.common.message.CreateAclsRequestData.AclCreation;
import org.apache.kafka.common.message.CreateAclsResponseData;
import org.apache.kafka.common.message.CreateAclsResponseData.AclCreationResult;
import org.apache.kafka.common.message.DescribeAclsRequestData;
import org.apache.kafka.common.message.DescribeAclsResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.Test;

/** The handlers of ACLs, with requests that no client library sends. */
class SecurityHandlersTest {
  private static final int NEWEST_ACLS = 3;

  private static AclCreation rule(byte type, byte pattern, byte operation) {
    return new AclCreation()
        .setResourceType(type)
        .setResourceName("x")
        .setResourcePatternType(pattern)
        .setPrincipal("User:a")
        .setHost("*")
        .setOperation(operation)
        .setPermissionType(AclPermissionType.ALLOW.code());
  }

  @Test
  void rulesOfNoDefiniteKindAreRefusedAmongOthers() {
    byte topic = ResourceType.TOPIC.code();
    byte literal = PatternType.LITERAL.code();
    byte read = AclOperation.READ.code();
    CreateAclsRequestData request =
        new CreateAclsRequestData()
            .setCreations(
                List.of(
                    rule(topic, PatternType.MATCH.code(), read),
                    rule(topic, literal, read),
                    rule(topic, literal, AclOperation.ANY.code()),
                    rule((byte) 99, literal, read)));
    run(node -> {
      CreateAclsResponseData response =
          ask(
              new CreateAclsHandler(node.writer(), node.world().randomness()),
              NEWEST_ACLS,
              request,
              CreateAclsResponseData.class);
      assertThat(response.results())
          .extracting(AclCreationResult::errorCode)
          .containsExactly(
              Errors.INVALID_REQUEST.code(),
              Errors.NONE.code(),
              Errors.INVALID_REQUEST.code(),
              Errors.INVALID_REQUEST.code());
      assertThat(node.image().security().acls()).hasSize(1);
    });
  }

  @Test
  void filtersOfAnUnknownKindAreRefused() {
    DescribeAclsRequestData request =
        new DescribeAclsRequestData()
            .setResourceTypeFilter((byte) 99)
            .setPatternTypeFilter(PatternType.ANY.code())
            .setOperation(AclOperation.ANY.code())
            .setPermissionType(AclPermissionType.ANY.code());
    run(node ->
        assertThat(
                ask(
                        new DescribeAclsHandler(node::image),
                        NEWEST_ACLS,
                        request,
                        DescribeAclsResponseData.class)
                    .errorCode())
            .isEqualTo(Errors.INVALID_REQUEST.code()));
  }
}
