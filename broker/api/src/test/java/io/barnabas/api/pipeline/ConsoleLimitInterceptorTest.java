package io.barnabas.api.pipeline;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.api.Handler;
import io.barnabas.net.Call;
import java.util.List;
import org.apache.kafka.common.message.DescribeLogDirsRequestData;
import org.apache.kafka.common.message.DescribeLogDirsResponseData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

/** The responses that list partitions. */
class ConsoleLimitInterceptorTest {
  private static final long CONSOLE_BYTES = 16 << 20;

  private static ApiMessage limited(ApiMessage request, ApiMessage response) {
    ApiKeys api = ApiKeys.forId(request.apiKey());
    Handler<ApiMessage> handler =
        new Handler<>(api, api.latestVersion(), api.latestVersion()) {
          @Override
          public void handle(ApiMessage asked, Call call) {
            call.respond(response);
          }
        };
    assertThat(ConsoleLimitInterceptor.appliesTo(api)).isTrue();
    return new ConsoleLimitInterceptor<>(handler, CONSOLE_BYTES)
        .replaceIfTooLarge(request, response, api.latestVersion());
  }

  private static MetadataResponseData.MetadataResponseTopic topic(int partitions) {
    var topic = new MetadataResponseData.MetadataResponseTopic().setName("orders");
    for (int i = 0; i < partitions; i++) {
      topic.partitions().add(new MetadataResponseData.MetadataResponsePartition());
    }
    var response = new MetadataResponseData();
    response.topics().add(topic);
    ApiMessage sent = limited(new MetadataRequestData().setTopics(null), response);
    return ((MetadataResponseData) sent).topics().find("orders");
  }

  @Test
  void longMetadataKeepsItsTopicsAndSaysWhyItHasNoPartitions() {
    assertThat(topic(40_000).partitions()).hasSize(40_000);
    var refused = topic(80_000);
    assertThat(refused.partitions()).isEmpty();
    assertThat(refused.errorCode()).isEqualTo(Errors.MESSAGE_TOO_LARGE.code());
  }

  @Test
  void aLongListOfReplicasIsRefused() {
    var topic = new DescribeLogDirsResponseData.DescribeLogDirsTopic();
    for (int i = 0; i < 80_000; i++) {
      topic.partitions().add(new DescribeLogDirsResponseData.DescribeLogDirsPartition());
    }
    var directory = new DescribeLogDirsResponseData.DescribeLogDirsResult();
    var response =
        new DescribeLogDirsResponseData().setResults(List.of(directory.setTopics(List.of(topic))));
    ApiMessage sent = limited(new DescribeLogDirsRequestData(), response);
    assertThat(((DescribeLogDirsResponseData) sent).errorCode())
        .isEqualTo(Errors.MESSAGE_TOO_LARGE.code());
  }
}
