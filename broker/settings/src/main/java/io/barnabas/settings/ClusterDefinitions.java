package io.barnabas.settings;

import static org.apache.kafka.common.config.ConfigDef.Importance.HIGH;
import static org.apache.kafka.common.config.ConfigDef.Importance.LOW;
import static org.apache.kafka.common.config.ConfigDef.Importance.MEDIUM;
import static org.apache.kafka.common.config.ConfigDef.Range.atLeast;
import static org.apache.kafka.common.config.ConfigDef.Range.between;
import static org.apache.kafka.common.config.ConfigDef.Type.BOOLEAN;
import static org.apache.kafka.common.config.ConfigDef.Type.INT;
import static org.apache.kafka.common.config.ConfigDef.Type.LIST;
import static org.apache.kafka.common.config.ConfigDef.Type.LONG;
import static org.apache.kafka.common.config.ConfigDef.Type.STRING;

import org.apache.kafka.common.config.ConfigDef;

/** The settings by which nodes make a cluster. */
final class ClusterDefinitions {
  /** The value of replica.selector.class that sends consumers to followers. */
  static final String RACK_AWARE_SELECTOR =
      "org.apache.kafka.common.replica.RackAwareReplicaSelector";

  private static final String LEADER_SELECTOR = "org.apache.kafka.common.replica.LeaderSelector";

  static final String BOOTSTRAP_SERVERS = "controller.quorum.bootstrap.servers";

  static final String AUTO_JOIN = "controller.quorum.auto.join.enable";

  static final String NODES_ONLY = "controller.quorum.nodes.only";

  static final String TLS_MODE = "controller.quorum.tls.mode";

  static final String UPGRADE_DELAY = "barnabas.version.raise.delay.ms";

  private ClusterDefinitions() {}

  static void define(ConfigDef definitions) {
    quorum(definitions);
    quorumTls(definitions);
    membership(definitions);
    balance(definitions);
    replication(definitions);
    throttles(definitions);
  }

  private static void quorum(ConfigDef d) {
    d.define(
        "process.roles",
        LIST,
        "broker,controller",
        ConfigDef.ValidList.in(false, "broker", "controller"),
        HIGH,
        "The node's roles. A broker holds partitions. A controller can become the active"
            + " controller, which decides for the cluster.");
    d.define(
        "controller.quorum.voters",
        LIST,
        "",
        HIGH,
        "The controllers of the cluster, as ID@host:port, one to five; the same at all nodes."
            + " Without it and controller.quorum.bootstrap.servers, this node is the whole cluster."
            + " The port is for the cluster's metadata alone, and no Kafka client can use it.");
    d.define(
        BOOTSTRAP_SERVERS,
        LIST,
        "",
        HIGH,
        "The controllers as host:port, one to five, if controller.quorum.voters is empty. They"
            + " become the voters of a new cluster. A node with both roles that names only its own"
            + " listener is the whole cluster, unless controller.quorum.auto.join.enable is true.");
    d.define(
        AUTO_JOIN,
        BOOLEAN,
        false,
        LOW,
        "Whether a controller with controller.quorum.bootstrap.servers becomes a voter by itself"
            + " once it has caught up.");
    d.define(
        "controller.listener.names",
        LIST,
        "CONTROLLER",
        HIGH,
        "The name of the controller listener, which carries the quorum and requests to controllers."
            + " A controller without it in listeners binds its address in controller.quorum.voters."
            + " A broker needs only its security protocol and credentials.");
    d.define(
        "controller.quorum.election.timeout.ms",
        INT,
        300,
        atLeast(50),
        LOW,
        "How long controllers hear nothing of the active one before they choose another."
            + " Each waits a random time of up to twice this value.");
    d.define(
        "metadata.log.max.record.bytes.between.snapshots",
        LONG,
        20L << 20,
        atLeast(1),
        LOW,
        "The nodes of a cluster write a snapshot after this many bytes of metadata"
            + " changes, or after 20,000 entries. They then delete the metadata log before it.");
  }

  private static void quorumTls(ConfigDef d) {
    d.define(
        NODES_ONLY,
        BOOLEAN,
        null,
        MEDIUM,
        "Whether a listener CONTROLLER with TLS takes only nodes, and refuses other"
            + " programs with trusted certificates. A node's certificate has the same name as"
            + " this node's, is for a host in controller.quorum.voters, or names a user in"
            + " super.users. If it is not given, true where access rules are enforced.");
    d.define(
        TLS_MODE,
        STRING,
        "required",
        ConfigDef.ValidString.in("allowed", "preferred", "required"),
        MEDIUM,
        "Lets a listener CONTROLLER with the protocol SSL also take plain text, while a cluster"
            + " changes to TLS one node at a time. With allowed, the node connects to other nodes"
            + " in plain text. With preferred, it connects with TLS. Only required refuses plain"
            + " text.");
  }

  private static void membership(ConfigDef d) {
    d.define(
        "inter.broker.listener.name",
        STRING,
        "",
        MEDIUM,
        "The name in listeners of the address at which other nodes reach this one; the same at all"
            + " nodes. Empty means the first one. No other listener takes requests between nodes,"
            + " unless authorizer.class.name is set: then each takes them from super users.");
    d.define(
        "broker.heartbeat.interval.ms",
        INT,
        500,
        atLeast(10),
        MEDIUM,
        "The pause between two reports of a broker to the active controller.");
    d.define(
        "broker.session.timeout.ms",
        INT,
        3_000,
        atLeast(100),
        MEDIUM,
        "A broker loses its leaderships if the active controller hears nothing from it"
            + " for this long. At least twice broker.heartbeat.interval.ms.");
    d.define(
        "controlled.shutdown.enable",
        BOOLEAN,
        true,
        MEDIUM,
        "Whether a stopping broker first hands its leaderships to other brokers.");
  }

  private static void balance(ConfigDef d) {
    d.define(
        "auto.leader.rebalance.enable",
        BOOLEAN,
        true,
        MEDIUM,
        "Whether a partition's first replica automatically leads again once it is back in"
            + " sync.");
    d.define(
        "leader.imbalance.check.interval.seconds",
        LONG,
        300L,
        atLeast(1),
        MEDIUM,
        "How often the active controller looks for partitions that their preferred replica"
            + " does not lead.");
    d.define(
        UPGRADE_DELAY,
        LONG,
        86_400_000L,
        atLeast(-1),
        MEDIUM,
        "After an upgrade, how long all nodes must have run the new release before the cluster"
            + " raises barnabas.version. Until then nodes can go back to the release before. -1"
            + " leaves it to `barnabas cluster features`. The time begins again when another"
            + " controller becomes active.");
  }

  private static void replication(ConfigDef d) {
    d.define(
        "replica.lag.time.max.ms",
        LONG,
        30_000L,
        atLeast(1),
        HIGH,
        "A follower is out of sync if it has not caught up for this long.");
    d.define(
        "replica.fetch.wait.max.ms",
        INT,
        500,
        between(0, 10_000),
        HIGH,
        "How long a leader that has nothing new lets a follower wait; much less than"
            + " replica.lag.time.max.ms.");
    d.define(
        "replica.fetch.min.bytes",
        INT,
        1,
        atLeast(0),
        HIGH,
        "How many bytes are enough to answer a follower before replica.fetch.wait.max.ms.");
    d.define(
        "replica.fetch.max.bytes",
        INT,
        1 << 20,
        atLeast(0),
        MEDIUM,
        "How many bytes of one partition a follower fetches at once; a first batch may be longer.");
    d.define(
        "replica.fetch.response.max.bytes",
        INT,
        10 << 20,
        between(0, 64 << 20),
        MEDIUM,
        "How many bytes of all partitions a follower fetches at once; a first batch may be"
            + " longer.");
    d.define(
        "replica.selector.class",
        STRING,
        RACK_AWARE_SELECTOR,
        ConfigDef.ValidString.in(RACK_AWARE_SELECTOR, LEADER_SELECTOR),
        MEDIUM,
        "Chooses the replica for a consumer whose client.rack is not the leader's"
            + " broker.rack. RackAwareReplicaSelector chooses a follower in the consumer's rack"
            + " that is in sync and has the records. LeaderSelector always chooses the leader."
            + " No other classes are accepted.");
  }

  private static void throttles(ConfigDef d) {
    d.define(
        "leader.replication.throttled.rate",
        LONG,
        Long.MAX_VALUE,
        atLeast(0),
        MEDIUM,
        "How many bytes a second the broker sends for its replicas that a topic names in"
            + " leader.replication.throttled.replicas. Followers in sync are never kept"
            + " waiting, but the bytes sent to them count.");
    d.define(
        "follower.replication.throttled.rate",
        LONG,
        Long.MAX_VALUE,
        atLeast(0),
        MEDIUM,
        "How many bytes a second the broker fetches for its replicas that a topic names"
            + " in follower.replication.throttled.replicas. Replicas that are not behind are"
            + " never kept waiting, but the bytes fetched for them count.");
    d.define(
        "replica.alter.log.dirs.io.max.bytes.per.second",
        LONG,
        Long.MAX_VALUE,
        atLeast(0),
        MEDIUM,
        "How many bytes a second the broker copies from one of its data directories to another, for"
            + " replicas that are moved there.");
    d.define(
        "replication.quota.window.num",
        INT,
        11,
        between(1, 1_000),
        LOW,
        "How many windows the replication throttles are averaged over, the present one among"
            + " them.");
    d.define(
        "replication.quota.window.size.seconds",
        INT,
        1,
        between(1, 3_600),
        LOW,
        "The length of one window of the replication throttles.");
  }
}
