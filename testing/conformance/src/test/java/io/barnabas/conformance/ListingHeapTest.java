package io.barnabas.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.harness.RawClient;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData.DescribeConfigsResource;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Many clients at once send a short request whose response lists much of what a full node holds.
 * The node has a small heap, and as many carrier threads as on a large machine.
 */
class ListingHeapTest extends SmallNode {
  private static final int CLIENTS = 32;

  ListingHeapTest(@TempDir Path directory) throws Exception {
    super(directory, "-Djdk.virtualThreadScheduler.parallelism=" + CLIENTS);
  }

  @Test
  void allOffsetsOfManyGroups() throws Exception {
    fillCoordinator(i -> LongRequests.commit("g" + i, "\u0100".repeat(4096)));

    askAtOnce(
        new OffsetFetchRequestData()
            .setGroups(
                IntStream.range(0, 500)
                    .mapToObj(
                        i -> new OffsetFetchRequestGroup().setGroupId("g" + i).setTopics(null))
                    .toList()));
  }

  @Test
  void allSettingsOfManyGroups() throws Exception {
    askAtOnce(
        new DescribeConfigsRequestData()
            .setIncludeSynonyms(true)
            .setResources(
                IntStream.range(0, 2_000)
                    .mapToObj(i ->
                        new DescribeConfigsResource()
                            .setResourceType(ConfigResource.Type.GROUP.id())
                            .setResourceName("g" + i))
                    .toList()));
  }

  private void askAtOnce(ApiMessage request) throws Exception {
    ApiKeys api = ApiKeys.forId(request.apiKey());
    List<RawClient> clients = new ArrayList<>();
    try {
      for (int i = 0; i < CLIENTS; i++) {
        clients.add(RawClient.connect(node.address()));
      }
      for (RawClient client : clients) {
        client.send(api, version(api), request);
      }
      for (RawClient client : clients) {
        var _ = client.receiveFrame();
      }
    } finally {
      for (RawClient client : clients) {
        client.close();
      }
    }
    assertThat(errors(request)).isEmpty();
  }
}
