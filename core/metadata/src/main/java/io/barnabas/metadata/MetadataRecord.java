package io.barnabas.metadata;

import io.barnabas.metadata.recovery.IsrTrust;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.quota.ClientQuotaEntity;

/** One change of the cluster metadata, decided by the controller and stored by the quorum. */
public sealed interface MetadataRecord {
  /** Creates a topic, which has no partitions yet. */
  record TopicCreated(String name, Uuid id) implements MetadataRecord {}

  record PartitionAdded(Uuid topicId, int partition, PartitionImage state)
      implements MetadataRecord {}

  /** Replaces the whole state of an existing partition. */
  record PartitionChanged(Uuid topicId, int partition, PartitionImage state, Causes causes)
      implements MetadataRecord {}

  /**
   * Changes only the leader, ISR, ELR, epochs and ISR trust of existing partitions of one topic.
   * This compact form exists because a broker that starts or stops may change a hundred thousand
   * partitions at once.
   */
  record LeadersChanged(Uuid topicId, List<LeaderAndIsr> partitions, Causes causes)
      implements MetadataRecord {
    public LeadersChanged {
      partitions = List.copyOf(partitions);
    }
  }

  /** Deletes a topic with its partitions and its settings. */
  record TopicDeleted(Uuid id) implements MetadataRecord {}

  /**
   * Adds a topic's ID to the image's list of recently deleted topics, {@link
   * ClusterImage#deletedTopics}.
   */
  record DeletedTopicRemembered(Uuid id) implements MetadataRecord {}

  /** Sets one setting of a resource. An empty value resets the setting to its default. */
  record ConfigChanged(ConfigResource resource, String name, Optional<String> value)
      implements MetadataRecord {}

  /**
   * Registers a broker, or replaces its registration because it has a new epoch or its data
   * directories have changed.
   *
   * @param cause why the broker has a new epoch or is fenced
   */
  record BrokerRegistered(BrokerImage broker, Cause cause) implements MetadataRecord {
    /**
     * Creates a registration record without a cause, for a snapshot or for a change that leaves the
     * broker's epoch and fencing as they are.
     */
    public BrokerRegistered(BrokerImage broker) {
      this(broker, Cause.UNRECORDED);
    }
  }

  /**
   * Changes whether a broker is fenced, is in controlled shutdown, or has a hung disk.
   *
   * @param epoch the broker's epoch, which does not change
   */
  record BrokerChanged(
      int id, long epoch, boolean fenced, boolean inControlledShutdown, boolean hangs, Cause cause)
      implements MetadataRecord {}

  /** Removes a broker's registration from the cluster. */
  record BrokerUnregistered(int id, long epoch) implements MetadataRecord {}

  /**
   * Records that broker epochs up to this value have been assigned, possibly to brokers that have
   * left the cluster, and must not be reused.
   */
  record BrokerEpochsUsed(long last) implements MetadataRecord {}

  /**
   * Registers a node that may become the active controller, with its endpoints and supported
   * features.
   */
  record ControllerRegistered(ControllerImage controller) implements MetadataRecord {}

  /** Removes a controller's registration from the cluster. */
  record ControllerUnregistered(int id) implements MetadataRecord {}

  /**
   * Records that a node has become the active controller.
   *
   * @param epoch the quorum's epoch
   */
  record ControllerActivated(int id, int epoch) implements MetadataRecord {}

  /** Sets the finalized level of a feature. Level 0 disables the feature. */
  record FeatureLevelSet(String feature, short level) implements MetadataRecord {}

  /** Records that all producer IDs below this value have been allocated. */
  record ProducerIdsAllocated(long nextProducerId) implements MetadataRecord {}

  record AclAdded(Uuid id, AclBinding binding) implements MetadataRecord {}

  record AclRemoved(Uuid id) implements MetadataRecord {}

  /** Sets a client quota. An empty value removes the quota. */
  record QuotaChanged(ClientQuotaEntity entity, String key, Optional<Double> value)
      implements MetadataRecord {}

  /** Sets a user's SCRAM credential. An empty value deletes the credential. */
  record ScramCredentialChanged(
      ScramUser user, Optional<SecurityImage.StoredScramCredential> credential)
      implements MetadataRecord {}

  /** Creates or updates a delegation token. An empty value deletes the token. */
  record DelegationTokenChanged(String id, Optional<DelegationTokenImage> token)
      implements MetadataRecord {}

  /**
   * Records that the cluster has had delegation tokens, so its metadata log may still contain their
   * records.
   */
  record DelegationTokensUsed() implements MetadataRecord {}

  record BalancerChanged(BalancerChange change) implements MetadataRecord {}

  /** A mirror or one of its topics has changed. */
  record MirrorChanged(MirrorChange change) implements MetadataRecord {}

  /**
   * A broker's registration and state in the cluster metadata.
   *
   * @param epoch identifies the registration in requests; grows with each registration
   * @param incarnation a random ID that is new at each start of the broker
   * @param directories the IDs of its data directories
   * @param former the directories that it no longer has. While a replica's newest files are
   *     missing, this also includes the directories that may have older files
   * @param features the feature levels that it supports
   * @param fenced whether it is hidden from clients and leads no partition
   * @param inControlledShutdown whether it is handing over its leaderships to stop, or has done so
   * @param hangs whether it has a hung disk, so that it leads only partitions that no other broker
   *     can lead; never true while it is fenced
   * @param cordoned its data directories that get no new replicas
   * @param full its directories without free space for more records. A replica there leads only if
   *     no other replica can
   */
  record BrokerImage(
      int id,
      long epoch,
      Uuid incarnation,
      Optional<String> rack,
      List<Endpoint> endpoints,
      List<Uuid> directories,
      List<FormerDirectory> former,
      List<FeatureRange> features,
      boolean fenced,
      boolean inControlledShutdown,
      boolean hangs,
      List<Uuid> cordoned,
      List<Uuid> full) {
    public BrokerImage {
      endpoints = List.copyOf(endpoints);
      directories = List.copyOf(directories);
      former = List.copyOf(former);
      features = List.copyOf(features);
      cordoned = List.copyOf(cordoned);
      full = List.copyOf(full);
    }

    /** Creates a broker that has no former, hung, cordoned or full data directories. */
    public BrokerImage(
        int id,
        long epoch,
        Uuid incarnation,
        Optional<String> rack,
        List<Endpoint> endpoints,
        List<Uuid> directories,
        List<FeatureRange> features,
        boolean fenced,
        boolean inControlledShutdown) {
      this(
          id,
          epoch,
          incarnation,
          rack,
          endpoints,
          directories,
          List.of(),
          features,
          fenced,
          inControlledShutdown,
          false,
          List.of(),
          List.of());
    }

    /** Creates an unfenced broker without any information about directories or features. */
    public BrokerImage(
        int id, long epoch, Uuid incarnation, Optional<String> rack, List<Endpoint> endpoints) {
      this(id, epoch, incarnation, rack, endpoints, List.of(), List.of(), false, false);
    }

    /**
     * Returns a copy of this broker with the fenced, controlled-shutdown and hung-disk flags of the
     * given record.
     */
    public BrokerImage withStateFrom(BrokerChanged part) {
      return new BrokerImage(
          id,
          epoch,
          incarnation,
          rack,
          endpoints,
          directories,
          former,
          features,
          part.fenced(),
          part.inControlledShutdown(),
          part.hangs(),
          cordoned,
          full);
    }

    /** Returns a copy of this broker with these current and former data directories. */
    public BrokerImage withDirectories(List<Uuid> remaining, List<FormerDirectory> gone) {
      return new BrokerImage(
          id,
          epoch,
          incarnation,
          rack,
          endpoints,
          remaining,
          gone,
          features,
          fenced,
          inControlledShutdown,
          hangs,
          cordoned,
          full);
    }

    /** Returns a copy of this broker in which exactly these data directories are cordoned. */
    public BrokerImage withCordonedDirectories(List<Uuid> some) {
      return new BrokerImage(
          id,
          epoch,
          incarnation,
          rack,
          endpoints,
          directories,
          former,
          features,
          fenced,
          inControlledShutdown,
          hangs,
          some,
          full);
    }

    /** Returns a copy of this broker in which exactly these data directories are full. */
    public BrokerImage withFullDirectories(List<Uuid> some) {
      return new BrokerImage(
          id,
          epoch,
          incarnation,
          rack,
          endpoints,
          directories,
          former,
          features,
          fenced,
          inControlledShutdown,
          hangs,
          cordoned,
          some);
    }

    /**
     * Returns whether a data directory is not known to be full. For an unassigned directory,
     * returns whether any of the broker's directories may have space.
     */
    public boolean hasSpaceIn(Uuid directory) {
      return directory.equals(PartitionImage.UNASSIGNED)
          ? directories.isEmpty() || !full.containsAll(directories)
          : !full.contains(directory);
    }

    /**
     * Returns whether the broker has a data directory that is not cordoned, or its directories are
     * unknown, so that it can get new replicas.
     */
    public boolean hasUncordonedDirectory() {
      return directories.isEmpty() || !cordoned.containsAll(directories);
    }

    /**
     * Returns whether the broker can be given leaderships and new replicas: it is not fenced, not
     * shutting down, and has no hung disk.
     */
    public boolean isActive() {
      return !fenced && !inControlledShutdown && !hangs;
    }
  }

  /**
   * The registration of a node that may become the active controller.
   *
   * @param incarnation a random ID that is new at each start of the node
   * @param endpoints where other nodes send it requests
   */
  record ControllerImage(
      int id, Uuid incarnation, List<Endpoint> endpoints, List<FeatureRange> features) {
    public ControllerImage {
      endpoints = List.copyOf(endpoints);
      features = List.copyOf(features);
    }
  }

  /**
   * The leader, ISR, ELR, epochs and ISR trust of one partition. The components mean the same as in
   * {@link PartitionImage}.
   */
  record LeaderAndIsr(
      int partition,
      int leader,
      List<Integer> isr,
      List<Integer> elr,
      int leaderEpoch,
      int partitionEpoch,
      IsrTrust trust) {
    public LeaderAndIsr {
      isr = List.copyOf(isr);
      elr = List.copyOf(elr);
    }
  }

  /**
   * A data directory that a broker once had.
   *
   * @param epoch the broker epoch of the last registration that included the directory
   */
  record FormerDirectory(Uuid id, long epoch) {}

  record Endpoint(String listener, String securityProtocol, String host, int port) {}

  /** The inclusive range of a feature's levels that a node supports. */
  record FeatureRange(String name, short minLevel, short maxLevel) {}

  record ScramUser(String name, ScramMechanism mechanism) {}
}
