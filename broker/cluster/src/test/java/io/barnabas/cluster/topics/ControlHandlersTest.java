package io.barnabas.cluster.topics;

import static io.barnabas.api.simulated.ControlNode.ask;
import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.api.InterceptedCall;
import io.barnabas.api.simulated.ControlNode;
import io.barnabas.api.simulated.FakeCall;
import io.barnabas.api.simulated.Images;
import io.barnabas.cluster.configs.ConfigsFeature;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.metadata.settings.GroupBounds;
import io.barnabas.net.Call;
import io.barnabas.settings.Declarations;
import io.barnabas.settings.SettingCatalog;
import io.barnabas.world.simulated.fixtures.Heaps;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopicConfig;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.DeleteTopicsRequestData.DeleteTopicState;
import org.apache.kafka.common.message.DeleteTopicsResponseData;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData.DescribeConfigsResource;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResourceResult;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResult;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterConfigsResource;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterableConfig;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

/** The handlers of the control plane on a controller, on a node that never gets ready. */
class ControlHandlersTest {

  private static final int DESCRIBE_CONFIGS = 4;
  private static final int CREATE_TOPICS = 7;
  private static final int DELETE_TOPICS = 6;
  private static final int ALTER_CONFIGS = 1;
  private static final int WAIT_MS = 1_000;

  private static void run(ControlNode.Body body) {
    ControlNode.run(
        SettingCatalog.of(
            TopicsFeature.SETTINGS,
            new Declarations.Builder().build(reader -> reader.keep(GroupBounds.DEFAULTS))),
        node -> {
          node.install(
              new TopicsFeature(
                  node.world().randomness(),
                  node.settings(),
                  node::image,
                  node.writer(),
                  node.quotas()),
              new ConfigsFeature(
                  node.settings(),
                  node::image,
                  node.writer(),
                  (_, _) -> false,
                  _ -> CompletableFuture.completedFuture(Set.of())));
          body.run(node);
        });
  }

  private static List<DescribeConfigsResult> describe(
      ControlNode node, ConfigResource.Type type, int count, Function<Integer, String> name) {
    List<DescribeConfigsResource> resources = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      resources.add(
          new DescribeConfigsResource()
              .setResourceType(type.id())
              .setResourceName(name.apply(i))
              .setConfigurationKeys(null));
    }
    // The call itself would return a copy of the response, which shares no objects.
    List<DescribeConfigsResult> results = new ArrayList<>();
    Call call =
        new InterceptedCall(
            new FakeCall(DESCRIBE_CONFIGS),
            response -> results.addAll(((DescribeConfigsResponseData) response).results()));
    node.handler(ApiKeys.DESCRIBE_CONFIGS)
        .handle(new DescribeConfigsRequestData().setResources(resources), call);
    return results;
  }

  @Test
  void aResourceIsDescribedOnceHoweverOftenItIsNamed() {
    run(node -> {
      assertThat(describe(node, ConfigResource.Type.BROKER, 100, i -> "1"))
          .singleElement()
          .satisfies(result -> assertThat(result.configs()).isNotEmpty());
      assertThat(describe(node, ConfigResource.Type.BROKER, 100, i -> "0".repeat(i) + "1"))
          .filteredOn(result -> !result.configs().isEmpty())
          .extracting(DescribeConfigsResult::resourceName)
          .containsExactly("1");
    });
  }

  private static CreateTopicsResponseData create(ControlNode node, boolean validateOnly) {
    CreateTopicsRequestData request =
        new CreateTopicsRequestData().setTimeoutMs(WAIT_MS).setValidateOnly(validateOnly);
    request
        .topics()
        .add(new CreatableTopic().setName("t").setNumPartitions(1).setReplicationFactor((short) 1));
    return ask(
        node.handler(ApiKeys.CREATE_TOPICS),
        CREATE_TOPICS,
        request,
        CreateTopicsResponseData.class);
  }

  private static Errors delete(ControlNode node, String topic) {
    DeleteTopicsRequestData request = new DeleteTopicsRequestData().setTimeoutMs(WAIT_MS);
    request.topics().add(new DeleteTopicState().setName(topic));
    DeleteTopicsResponseData response =
        ask(
            node.handler(ApiKeys.DELETE_TOPICS),
            DELETE_TOPICS,
            request,
            DeleteTopicsResponseData.class);
    return Errors.forCode(response.responses().iterator().next().errorCode());
  }

  private static Errors alter(ControlNode node, String topic, boolean validateOnly) {
    AlterConfigsResource resource =
        new AlterConfigsResource()
            .setResourceType(ConfigResource.Type.TOPIC.id())
            .setResourceName(topic);
    resource.configs().add(new AlterableConfig().setName("retention.ms").setValue("5"));
    IncrementalAlterConfigsRequestData request =
        new IncrementalAlterConfigsRequestData().setValidateOnly(validateOnly);
    request.resources().add(resource);
    IncrementalAlterConfigsResponseData response =
        ask(
            node.handler(ApiKeys.INCREMENTAL_ALTER_CONFIGS),
            ALTER_CONFIGS,
            request,
            IncrementalAlterConfigsResponseData.class);
    return Errors.forCode(response.responses().getFirst().errorCode());
  }

  private static Errors only(CreateTopicsResponseData response) {
    return Errors.forCode(response.topics().iterator().next().errorCode());
  }

  @Test
  void onlyRealChangesWaitForTheNodeAndTheySucceedWithoutIt() {
    run(node -> {
      assertOutcome(node, () -> only(create(node, true)), Errors.NONE, false);
      assertOutcome(node, () -> delete(node, "t"), Errors.UNKNOWN_TOPIC_OR_PARTITION, false);
      assertOutcome(node, () -> alter(node, "t", false), Errors.UNKNOWN_TOPIC_OR_PARTITION, false);

      assertOutcome(node, () -> only(create(node, false)), Errors.NONE, true);
      assertOutcome(node, () -> only(create(node, false)), Errors.TOPIC_ALREADY_EXISTS, false);
      assertOutcome(node, () -> alter(node, "t", true), Errors.NONE, false);
      assertOutcome(node, () -> alter(node, "t", false), Errors.NONE, true);
      assertOutcome(node, () -> delete(node, "t"), Errors.NONE, true);
    });
  }

  private static void assertOutcome(
      ControlNode node, Supplier<Errors> request, Errors expected, boolean waits) {
    long beganNanos = node.world().clock().nanoTime();
    assertThat(request.get()).isEqualTo(expected);
    long simulatedMs = TimeUnit.NANOSECONDS.toMillis(node.world().clock().nanoTime() - beganNanos);
    assertThat(simulatedMs >= WAIT_MS / 2).as("it waits for the node").isEqualTo(waits);
  }

  @Test
  void aTopicThatIsBeingCreatedIsNotDeletedWithoutAnAcl() {
    run(node -> {
      CreateTopicsRequestData creation = new CreateTopicsRequestData().setTimeoutMs(WAIT_MS);
      creation
          .topics()
          .add(
              new CreatableTopic()
                  .setName("t")
                  .setNumPartitions(1)
                  .setReplicationFactor((short) 1));
      FakeCall creating = new FakeCall(CREATE_TOPICS);
      node.handler(ApiKeys.CREATE_TOPICS).handle(creation, creating);
      assertThat(node.image().topicByName("t")).isEmpty();
      DeleteTopicsRequestData deletion = new DeleteTopicsRequestData().setTimeoutMs(WAIT_MS);
      deletion.topics().add(new DeleteTopicState().setName("t"));
      FakeCall deleting =
          new FakeCall(DELETE_TOPICS, "test", (wish, _, _) -> wish == AclOperation.DESCRIBE);

      node.handler(ApiKeys.DELETE_TOPICS).handle(deletion, deleting);

      creating.await(CreateTopicsResponseData.class);
      assertThat(deleting.await(DeleteTopicsResponseData.class).responses())
          .extracting(result -> Errors.forCode(result.errorCode()))
          .containsExactly(Errors.UNKNOWN_TOPIC_OR_PARTITION);
      assertThat(node.image().topicByName("t")).isPresent();
    });
  }

  @Test
  void howManyResourcesAreDescribedAtOnceIsBounded() {
    run(node -> {
      assertThat(describe(node, ConfigResource.Type.TOPIC, 10_001, i -> "t" + i))
          .hasSize(10_001)
          .allMatch(r -> r.errorCode() == Errors.UNKNOWN_TOPIC_OR_PARTITION.code());
      assertThat(describe(node, ConfigResource.Type.GROUP, 10_000, i -> "g" + i))
          .hasSize(10_000)
          .allMatch(r -> r.errorCode() == Errors.NONE.code());
      assertThat(describe(node, ConfigResource.Type.GROUP, 10_001, i -> "g" + i))
          .hasSize(10_001)
          .allMatch(r -> r.errorCode() == Errors.INVALID_REQUEST.code());
    });
  }

  @Test
  void aNewNameIsCheckedForCollisionsWithoutVisitingAllTopics() {
    ClusterImage image = Images.ofBrokers(1);
    for (int i = 0; i < 5_000; i++) {
      image = image.apply(List.of(new MetadataRecord.TopicCreated("t." + i, new Uuid(9, i))));
    }
    ClusterImage large = image;

    long withDotBytes = Heaps.allocatedBy(() -> Images.withTopic(large, "a.b", 1));
    long withoutBytes = Heaps.allocatedBy(() -> Images.withTopic(large, "a-b", 1));

    assertThat(withDotBytes - withoutBytes).isLessThan(large.topics().size());
  }

  @Test
  void resourcesShareTheEqualEntriesOfADescription() {
    run(node -> {
      int count = 200;
      CreateTopicsRequestData request = new CreateTopicsRequestData().setTimeoutMs(WAIT_MS);
      for (int i = 0; i < count; i++) {
        var topic =
            new CreatableTopic()
                .setName("t" + i)
                .setNumPartitions(1)
                .setReplicationFactor((short) 1);
        topic.configs().add(new CreatableTopicConfig().setName("retention.ms").setValue("1" + i));
        request.topics().add(topic);
      }
      ask(
          node.handler(ApiKeys.CREATE_TOPICS),
          CREATE_TOPICS,
          request,
          CreateTopicsResponseData.class);

      var topics = describe(node, ConfigResource.Type.TOPIC, count, i -> "t" + i);
      var groups = describe(node, ConfigResource.Type.GROUP, count, i -> "g" + i);

      for (int i = 0; i < count; i++) {
        assertThat(topics.get(i).configs())
            .filteredOn(entry -> entry.name().equals("retention.ms"))
            .extracting(DescribeConfigsResourceResult::value)
            .containsExactly("1" + i);
      }
      assertThat(entryObjects(topics)).isEqualTo(topics.getFirst().configs().size() + count - 1);
      assertThat(entryObjects(groups)).isEqualTo(groups.getFirst().configs().size());
    });
  }

  private static int entryObjects(List<DescribeConfigsResult> results) {
    Set<Object> objects = Collections.newSetFromMap(new IdentityHashMap<>());
    results.forEach(result -> objects.addAll(result.configs()));
    return objects.size();
  }
}
