package io.barnabas.metadata;

import io.barnabas.metadata.recovery.IsrTrust;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.quota.ClientQuotaEntity;

/** One change of the cluster's state, as decided by the controller and kept by the quorum. */
public sealed interface MetadataRecord {
  /** A topic exists from now on, without partitions yet. */
  record TopicCreated(String name, Uuid id) implements MetadataRecord {}

  record PartitionAdded(Uuid topicId, int partition, PartitionImage state)
      implements MetadataRecord {}

  /** An existing partition is like this from now on. */
  record PartitionChanged(Uuid topicId, int partition, PartitionImage state, Causes causes)
      implements MetadataRecord {}

  /**
   * Existing partitions of a topic are led like this from now on, and nothing else changes. This
   * form is short, because a broker that comes or goes may change a hundred thousand partitions at
   * once.
   */
  record LeadersChanged(Uuid topicId, List<LeaderAndIsr> partitions, Causes causes)
      implements MetadataRecord {
    public LeadersChanged {
      partitions = List.copyOf(partitions);
    }
  }

  /** A topic, its partitions and its settings are gone. */
  record TopicDeleted(Uuid id) implements MetadataRecord {}

  /** Adds a topic to {@link ClusterImage#deletedTopics}. */
  record DeletedTopicRemembered(Uuid id) implements MetadataRecord {}

  /** A setting has this value, or its default again if empty. */
  record ConfigChanged(ConfigResource resource, String name, Optional<String> value)
      implements MetadataRecord {}

  /**
   * A broker has joined, or joined again with a higher epoch, or its log directories have changed.
   *
   * @param cause of a new epoch, or of the fencing
   */
  record BrokerRegistered(BrokerImage broker, Cause cause) implements MetadataRecord {
    /** A broker in a snapshot, or one whose epoch and part in the cluster stay as they are. */
    public BrokerRegistered(BrokerImage broker) {
      this(broker, Cause.UNRECORDED);
    }
  }

  /**
   * A broker's part in the cluster has changed.
   *
   * @param epoch the broker's own, which does not change
   */
  record BrokerChanged(
      int id, long epoch, boolean fenced, boolean inControlledShutdown, boolean hangs, Cause cause)
      implements MetadataRecord {}

  /** A broker is no member any longer. */
  record BrokerUnregistered(int id, long epoch) implements MetadataRecord {}

  /**
   * Epochs up to this one have been given to brokers. Some of these brokers may have left the
   * cluster.
   */
  record BrokerEpochsUsed(long last) implements MetadataRecord {}

  /** A node that may become the active controller can be reached here from now on. */
  record ControllerRegistered(ControllerImage controller) implements MetadataRecord {}

  /** A controller is no member any longer. */
  record ControllerUnregistered(int id) implements MetadataRecord {}

  /**
   * Another node decides from now on.
   *
   * @param epoch the quorum's
   */
  record ControllerActivated(int id, int epoch) implements MetadataRecord {}

  /** A feature is at this level from now on; level 0 switches it off. */
  record FeatureLevelSet(String feature, short level) implements MetadataRecord {}

  /** Producer ids below this one have been given out. */
  record ProducerIdsAllocated(long nextProducerId) implements MetadataRecord {}

  record AclAdded(Uuid id, AclBinding binding) implements MetadataRecord {}

  record AclRemoved(Uuid id) implements MetadataRecord {}

  /** A client quota has this value, or none if empty. */
  record QuotaChanged(ClientQuotaEntity entity, String key, Optional<Double> value)
      implements MetadataRecord {}

  /** A user can authenticate with this from now on, or cannot if empty. */
  record ScramCredentialChanged(
      ScramUser user, Optional<SecurityImage.StoredScramCredential> credential)
      implements MetadataRecord {}

  /** A delegation token is like this from now on, or is gone if empty. */
  record DelegationTokenChanged(String id, Optional<DelegationTokenImage> token)
      implements MetadataRecord {}

  /** The cluster has had delegation tokens. Its metadata log may still have their records. */
  record DelegationTokensUsed() implements MetadataRecord {}

  record BalancerChanged(BalancerChange change) implements MetadataRecord {}

  /** A mirror or one of its topics has changed. */
  record MirrorChanged(MirrorChange change) implements MetadataRecord {}

  /**
   * A broker as the cluster knows it.
   *
   * @param epoch identifies its registration in requests; grows with each registration
   * @param incarnation drawn anew at each start
   * @param directories the ids of its log directories
   * @param former the directories that it no longer has. While a replica's newest files are
   *     missing, also the directories that may have older files
   * @param features the levels of features that it supports
   * @param fenced whether clients are not told of it and it leads nothing
   * @param inControlledShutdown whether it is handing over its leaderships to stop, or has done so
   * @param hangs whether its disk does not respond, so that it leads only partitions that no other
   *     broker can lead; never while it is fenced
   * @param cordoned its log directories that take no new replicas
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

    /** A broker with the disks that it always had, which do not hang and have free space. */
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

    /** A broker that takes part fully. */
    public BrokerImage(
        int id, long epoch, Uuid incarnation, Optional<String> rack, List<Endpoint> endpoints) {
      this(id, epoch, incarnation, rack, endpoints, List.of(), List.of(), false, false);
    }

    /** The same, with another part in the cluster. */
    public BrokerImage as(BrokerChanged part) {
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

    /** The same broker, with these remaining and these former log directories. */
    public BrokerImage in(List<Uuid> remaining, List<FormerDirectory> gone) {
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

    /** The same, with these of its log directories taking no new replicas. */
    public BrokerImage cordoning(List<Uuid> some) {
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

    /** The same, with these of its log directories having no free space for more records. */
    public BrokerImage withoutSpaceIn(List<Uuid> some) {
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

    /** Whether a directory has free space for more records, as far as that is known. */
    public boolean hasSpaceIn(Uuid directory) {
      return directory.equals(PartitionImage.UNASSIGNED)
          ? directories.isEmpty() || !full.containsAll(directories)
          : !full.contains(directory);
    }

    /** Whether it can be given new replicas, as far as its log directories go. */
    public boolean hasOpenDirectory() {
      return directories.isEmpty() || !cordoned.containsAll(directories);
    }

    /** Whether it can be given leaderships and new replicas. */
    public boolean isActive() {
      return !fenced && !inControlledShutdown && !hangs;
    }
  }

  /**
   * A node that may become the active controller.
   *
   * @param incarnation drawn anew at each start
   * @param endpoints where other nodes reach it with requests
   */
  record ControllerImage(
      int id, Uuid incarnation, List<Endpoint> endpoints, List<FeatureRange> features) {
    public ControllerImage {
      endpoints = List.copyOf(endpoints);
      features = List.copyOf(features);
    }
  }

  /** How a partition is led; each as in {@link PartitionImage}. */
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
   * A log directory that a broker had.
   *
   * @param epoch of the last registration with which it had it
   */
  record FormerDirectory(Uuid id, long epoch) {}

  record Endpoint(String listener, String securityProtocol, String host, int port) {}

  /** The levels of a feature that a node supports, both included. */
  record FeatureRange(String name, short minLevel, short maxLevel) {}

  record ScramUser(String name, ScramMechanism mechanism) {}
}
