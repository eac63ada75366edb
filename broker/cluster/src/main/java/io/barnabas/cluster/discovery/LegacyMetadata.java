package io.barnabas.cluster.discovery;

import io.barnabas.api.LegacyErrors;
import java.util.List;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/** Adapts a Metadata answer for clients of older versions, as Kafka does. */
final class LegacyMetadata {
  private static final int FIRST_WITH_ALL_ERRORS = 6;

  private LegacyMetadata() {}

  static void adapt(MetadataResponseData answer, short version) {
    if (version >= FIRST_WITH_ALL_ERRORS) {
      return;
    }
    for (MetadataResponseTopic topic : answer.topics()) {
      for (MetadataResponsePartition partition : topic.partitions()) {
        Errors error = Errors.forCode(partition.errorCode());
        partition.setErrorCode(LegacyErrors.of(ApiKeys.METADATA, version, error).code());
        if (version == 0) {
          leaveOutUnknown(answer, partition);
        }
      }
    }
  }

  /** A client of version 0 looks up the address of each broker that is named. */
  private static void leaveOutUnknown(
      MetadataResponseData answer, MetadataResponsePartition partition) {
    List<Integer> replicas = known(answer, partition.replicaNodes());
    List<Integer> isr = known(answer, partition.isrNodes());
    boolean all =
        replicas.size() == partition.replicaNodes().size()
            && isr.size() == partition.isrNodes().size();
    if (!all && partition.errorCode() == Errors.NONE.code()) {
      partition.setErrorCode(Errors.REPLICA_NOT_AVAILABLE.code());
    }
    partition.setReplicaNodes(replicas).setIsrNodes(isr);
  }

  private static List<Integer> known(MetadataResponseData answer, List<Integer> brokers) {
    return brokers.stream().filter(id -> answer.brokers().find(id) != null).toList();
  }
}
