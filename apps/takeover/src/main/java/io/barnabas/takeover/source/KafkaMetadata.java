package io.barnabas.takeover.source;

import io.barnabas.metadata.MetadataRecord.Endpoint;
import io.barnabas.metadata.MetadataRecord.ScramUser;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.metadata.SecurityImage.StoredScramCredential;
import io.barnabas.settings.ListenerAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.security.token.delegation.TokenInformation;

/**
 * A Kafka cluster's metadata, from KRaft or from ZooKeeper.
 *
 * @param position of its last change
 * @param features the finalized levels; none with ZooKeeper
 * @param voters the controller listeners of each voter of a dynamic KRaft quorum, by node ID; none
 *     with a static quorum or ZooKeeper
 */
public record KafkaMetadata(
    String clusterId,
    Position position,
    Map<Integer, Broker> brokers,
    List<Topic> topics,
    Map<ConfigResource, Map<String, String>> configs,
    Map<String, Short> features,
    long nextProducerId,
    Security security,
    Map<Integer, List<ListenerAddress>> voters) {
  /**
   * A position in Kafka's metadata log, such as its end.
   *
   * @param epoch the epoch of KRaft's last batch; -1 for ZooKeeper
   * @param offset the offset after that batch, or ZooKeeper's last transaction ID
   */
  public record Position(int epoch, long offset) implements Comparable<Position> {
    static Position ofZooKeeper(long zxid) {
      return new Position(-1, zxid);
    }

    public boolean isOfZooKeeper() {
      return epoch < 0;
    }

    @Override
    public int compareTo(Position other) {
      return epoch != other.epoch
          ? Integer.compare(epoch, other.epoch)
          : Long.compare(offset, other.offset);
    }

    @Override
    public String toString() {
      return isOfZooKeeper()
          ? "ZooKeeper's transaction 0x" + Long.toHexString(offset)
          : "offset %s in epoch %s".formatted(offset, epoch);
    }
  }

  /**
   * A broker in Kafka's metadata.
   *
   * @param epoch the epoch of its last registration with KRaft; -1 with ZooKeeper
   */
  public record Broker(long epoch, Optional<String> rack, List<Endpoint> endpoints) {}

  /**
   * A topic.
   *
   * @param id empty if it is older than topic IDs
   * @param partitions as Kafka has them, so an ISR may be empty
   */
  public record Topic(String name, Optional<Uuid> id, Map<Integer, PartitionImage> partitions) {}

  public record Security(
      List<AclBinding> acls,
      Map<ClientQuotaEntity, Map<String, Double>> quotas,
      Map<ScramUser, StoredScramCredential> credentials,
      List<TokenInformation> tokens) {}
}
