package io.barnabas.mirror.control;

import io.barnabas.coordinator.ClientRegex;
import io.barnabas.metadata.MirrorSource;
import io.barnabas.metadata.MirrorTopic;
import io.barnabas.mirror.commands.ChangeMirrorStatus;
import io.barnabas.mirror.commands.MirrorRules;
import io.barnabas.mirror.source.SourceClient;
import io.barnabas.mirror.source.SourceMetadata;
import io.barnabas.mirror.source.SourceResources;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData.DescribeConfigsResource;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResult;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.message.ListGroupsResponseData.ListedGroup;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.jspecify.annotations.Nullable;

/** A mirror's source, as its loop reads it. For the loop's thread. */
final class SourceCluster {
  private static final int LIST_GROUPS_VERSION = 5;
  private static final int DESCRIBE_CONFIGS_VERSION = 4;

  private final TargetCluster target;
  private final Predicate<String> pattern;
  private volatile @Nullable SourceClient client;
  private @Nullable MirrorSource resolved;

  SourceCluster(TargetCluster target) {
    this.target = target;
    pattern = ClientRegex.compile("The pattern of topics", target.mirror().topics())::matches;
    target.onStop(this::close);
  }

  boolean selects(String topic) {
    return !MirrorRules.isInternal(topic) && pattern.test(topic);
  }

  /**
   * Returns the client for the source, and creates it on first use, so that settings which are no
   * longer valid do not block a promotion.
   */
  SourceClient client() {
    SourceClient present = client;
    return present == null ? renewedClient() : present;
  }

  /**
   * Returns the client for the source, after replacing it if a secret from a config provider has
   * changed.
   */
  private SourceClient renewedClient() {
    SourceResources sources = target.node().sources();
    MirrorSource now = sources.withSecretsResolved(target.mirror().source());
    SourceClient present = client;
    if (present == null || !now.equals(resolved)) {
      present = sources.open(now).client();
      close();
      client = present;
      resolved = now;
      if (target.signal().isClosed()) {
        close();
      }
    }
    return present;
  }

  /** Closes the client for the source, if there is one. Any thread may call this. */
  private void close() {
    SourceClient present = client;
    if (present != null) {
      present.close();
    }
  }

  /**
   * Fetches the source's metadata. Throws if it comes from this cluster, or from another cluster
   * than the one that the mirror first reached.
   */
  SourceMetadata metadata() throws IOException {
    SourceMetadata metadata = renewedClient().metadata();
    String id = metadata.clusterId();
    if (id.equals(target.image().clusterId())) {
      throw new IOException(
          "The source has this cluster's id. Check its address; a mirror needs an id of its own.");
    }
    String first =
        target
            .submitAndWait(
                new ChangeMirrorStatus(
                    target.mirror().name(),
                    status -> status.ofCluster(status.sourceClusterId().orElse(id))))
            .sourceClusterId()
            .orElseThrow();
    if (!id.equals(first)) {
      throw new IOException(
          "The source's address leads to cluster %s now, not to %s. Correct the address."
              .formatted(id, first));
    }
    return metadata;
  }

  /** The source's topic that a mirror topic is a copy of, if it is still there. */
  static Optional<SourceMetadata.Topic> sourceTopicOf(SourceMetadata metadata, MirrorTopic topic) {
    return Optional.ofNullable(metadata.topics().get(topic.name()))
        .filter(there -> there.error() == Errors.NONE && topic.isCopyOf(there.id()));
  }

  /**
   * Fetches the source's high watermarks of all partitions of these mirror topics. Omits partitions
   * without a leader.
   */
  Map<TopicPartition, Long> fetchEndOffsets(SourceMetadata metadata, Collection<MirrorTopic> topics)
      throws IOException {
    return fetchEndOffsets(metadata, topics, IsolationLevel.READ_UNCOMMITTED);
  }

  /** Fetches the end offsets that a consumer with this isolation level sees at the source. */
  Map<TopicPartition, Long> fetchEndOffsets(
      SourceMetadata metadata, Collection<MirrorTopic> topics, IsolationLevel isolation)
      throws IOException {
    List<TopicPartition> ids = new ArrayList<>();
    for (MirrorTopic topic : topics) {
      sourceTopicOf(metadata, topic)
          .ifPresent(there ->
              ids.addAll(LeaderReports.partitionsOf(topic.name(), there.partitions().size())));
    }
    return client().offsets(metadata, ids, ListOffsetsRequest.LATEST_TIMESTAMP, isolation);
  }

  /**
   * Lists the groups that a broker of the source coordinates. Returns empty if the mirror's
   * principal lacks an ACL.
   */
  Optional<List<ListedGroup>> listGroups(int broker) throws IOException {
    var response =
        client()
            .call(
                broker,
                ListGroupsResponseData.class,
                ApiKeys.LIST_GROUPS,
                LIST_GROUPS_VERSION,
                _ -> new ListGroupsRequestData());
    return isGranted(response.errorCode(), "its groups")
        ? Optional.of(response.groups())
        : Optional.empty();
  }

  /** All settings of some topics or groups. */
  List<DescribeConfigsResult> describeSettings(ConfigResource.Type type, List<String> names)
      throws IOException {
    if (names.isEmpty()) {
      return List.of();
    }
    DescribeConfigsRequestData request = new DescribeConfigsRequestData();
    for (String name : names) {
      request
          .resources()
          .add(
              new DescribeConfigsResource()
                  .setResourceType(type.id())
                  .setResourceName(name)
                  .setConfigurationKeys(null));
    }
    return client()
        .callAny(
            DescribeConfigsResponseData.class,
            ApiKeys.DESCRIBE_CONFIGS,
            DESCRIBE_CONFIGS_VERSION,
            _ -> request)
        .results();
  }

  /**
   * Whether the source has granted a request. False if the mirror's principal lacks an ACL.
   *
   * @param what completes "The source did not list"
   * @throws IOException for any other error
   */
  static boolean isGranted(short errorCode, String what) throws IOException {
    Errors error = Errors.forCode(errorCode);
    if (error != Errors.NONE && !(error.exception() instanceof AuthorizationException)) {
      throw new IOException("The source did not list %s: %s.".formatted(what, error));
    }
    return error == Errors.NONE;
  }
}
