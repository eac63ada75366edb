package io.barnabas.world.tasks;

import static io.barnabas.world.tasks.Retries.AT_INTERVALS;
import static io.barnabas.world.tasks.Retries.RARELY;
import static io.barnabas.world.tasks.Retries.quickly;
import static io.barnabas.world.tasks.Retries.whileDue;

/**
 * The work that a node does without being asked, and that can fail while the node goes on. No
 * client gets such a failure, so the task must report it to its {@link TaskStatus}.
 *
 * <p>Work for one partition reports with that partition instead: fetching from its leader or from a
 * mirror's source, its uploads, and its dead letters. The names are in JSON and in metrics, so they
 * never change.
 */
public enum BackgroundTask {
  RETENTION(
      AT_INTERVALS,
      "deletes old segments and idle files",
      "Old records stay on the disk.",
      Remedy.DISK),
  CHECKPOINTS(
      AT_INTERVALS,
      "fsyncs segments, and writes recovery points and high watermarks",
      "The recovery after a crash takes longer.",
      Remedy.DISK),
  COMPACTION(
      AT_INTERVALS,
      "compacts logs",
      "The logs grow, and deleted keys stay in them.",
      "Run 'barnabas explain topic' for the topic, which says what blocks its compaction."),
  JOURNAL_FILES(
      whileDue(10, 60),
      "adds files to the write-ahead journal",
      "Segments are fsynced more often, so writes are slower.",
      Remedy.DISK),
  REPLICA_CHANGES(
      whileDue(10, 10),
      "changes the roles and settings of replicas as the metadata says",
      "These replicas are not served, or keep an outdated state.",
      Remedy.LOG),
  REPLICA_DELETIONS(
      RARELY,
      "deletes the replicas that the node no longer has",
      "Their files stay on the disk.",
      "Raise the process's limit of open files, or restart the node."),
  CONSISTENCY_CHECKS(
      RARELY,
      "checks each replica's high watermark, epochs, producers and aborts against its log end",
      "Clients of the partition may get wrong results until the node restarts.",
      Remedy.DEFECT),
  DIRECTORY_MOVES(
      whileDue(10, 15),
      "moves replicas between data directories",
      "The replicas stay where they are.",
      Remedy.DISK),
  DIRECTORY_REPORTS(
      quickly(60),
      "tells the controller each replica's data directory",
      "If a disk fails, the controller may not know which replicas it had.",
      Remedy.QUORUM),
  METADATA_SNAPSHOTS(
      AT_INTERVALS,
      "takes snapshots of the metadata log",
      "The metadata log grows, and restarts take longer.",
      Remedy.DISK),
  METADATA_NOTES(
      AT_INTERVALS,
      "notes the newest metadata entry in each data directory",
      "A loss of recent metadata would go unnoticed.",
      Remedy.DISK),
  CONTROLLER_REGISTRATION(
      AT_INTERVALS,
      "registers the node as a controller",
      "Upgrades cannot be finalized, and tools do not find this controller.",
      Remedy.LOG),
  FENCING(
      whileDue(5, 10),
      "fences brokers whose session has ended",
      "A dead broker may still be the leader of partitions.",
      Remedy.QUORUM),
  PREFERRED_LEADERS(
      quickly(10),
      "returns leaderships to the preferred replicas",
      "Some brokers lead more than their share.",
      Remedy.QUORUM),
  TOKEN_EXPIRY(
      AT_INTERVALS,
      "removes expired delegation tokens",
      "Expired tokens stay in the metadata. They do not authenticate.",
      Remedy.QUORUM),
  FINALIZATION(
      whileDue(30, 60),
      "finalizes an upgrade",
      "The features of the new release stay off.",
      Remedy.QUORUM),
  BALANCER(
      whileDue(60, 180),
      "plans and drives the moves of replicas",
      "Lost replicas may not be replaced, and full disks may not be drained.",
      Remedy.LOG),
  COORDINATOR_LOADS(
      whileDue(5, 60),
      "loads the state of groups, transactions, queues and remote segments",
      "Clients of this coordinator wait.",
      Remedy.LOG),
  COORDINATOR_TIMERS(
      whileDue(0, 60),
      "runs the coordinators' timers and pending work",
      "Sessions, offsets or transactions may not expire.",
      Remedy.DEFECT),
  TRANSACTION_MARKERS(
      whileDue(0, 10),
      "writes the markers of ended transactions",
      "Consumers with read_committed wait at these transactions.",
      "Bring the partitions' leaders and in-sync replicas back."),
  HANGING_TRANSACTIONS(
      AT_INTERVALS,
      "aborts transactions that no coordinator knows",
      "Consumers with read_committed may wait at such a transaction.",
      "Bring the leaders of __transaction_state back."),
  SHARE_STATE_CHANGES(
      whileDue(30, 60),
      "initializes and deletes the state of share groups",
      "The group gets no records of new partitions, and its reset or deletion waits.",
      "Bring the leaders and in-sync replicas of __share_group_state back."),
  MIRRORS(
      whileDue(20, 90),
      "follows the topics, settings, offsets, ACLs and quotas of a mirror's source",
      "The copy may differ from its source.",
      "Run 'barnabas mirror status', and check the ACLs of the mirror's user at the source."),
  STORE_CHECK(
      quickly(30),
      "checks that all nodes share the object store",
      "The node writes nothing to the store.",
      Remedy.STORE),
  BUCKET_OWNER(
      quickly(5),
      "checks that no copy of the cluster uses its folder in the object store",
      "Uploads, backups and deletions may stop, or a copy of the cluster may go unnoticed.",
      "Run 'barnabas tiering claim' to see the folder's owner, and check the object store."),
  REMOTE_SEGMENT_LISTS(
      quickly(60),
      "follows the tiered partitions, and marks those of deleted topics",
      "Uploads or deletions do not begin.",
      "Bring the leaders and in-sync replicas of __remote_segments back."),
  BACKUPS(
      quickly(5),
      "writes backups to the object store",
      "A restore from the bucket would lack recent records, or be impossible.",
      Remedy.STORE),
  RESTORE(
      quickly(30),
      "restores a cluster from the object store",
      "The restore does not advance.",
      Remedy.STORE),
  SWEEP(
      AT_INTERVALS,
      "compares the object store with the list of remote segments",
      "Orphans stay in the store, and missing objects go unnoticed.",
      Remedy.STORE),
  REMOTE_DELETIONS(
      AT_INTERVALS,
      "deletes expired remote segments and old backups",
      "Deleted records stay in the object store.",
      Remedy.STORE),
  SCHEMAS(
      quickly(30),
      "reads the schema registry's topic",
      "The registry serves only the schemas that the node knows, and accepts no changes.",
      "Run 'barnabas explain topic _schemas'."),
  ACCEPTING(
      whileDue(5, 10),
      "accepts connections",
      "New clients cannot connect.",
      "Raise the process's limit of open files, or close idle connections."),
  CERTIFICATES(
      AT_INTERVALS,
      "reloads changed keys and certificates",
      "The previous certificates stay in use, and a restart would fail.",
      "Correct the files."),
  TOKEN_KEYS(
      AT_INTERVALS,
      "reads the keys that OAuth tokens are checked with",
      "Tokens with new keys are refused.",
      "Check sasl.oauthbearer.jwks.endpoint.url, and what it names."),
  HOST_LOOKUPS(
      whileDue(30, 90),
      "resolves the host names in max.connections.per.ip.overrides",
      "The host has the limit of max.connections.per.ip.",
      "Correct the name, or the name server."),
  AUDIT_TOPIC(
      quickly(30),
      "writes audit records to their topic",
      "Audit records are only in the node's log.",
      "Check that the audit topic exists, and accepts writes.");

  private static final class Remedy {
    static final String DISK = "Free disk space, or raise the process's limit of open files.";
    static final String LOG = "See the node's log output.";
    static final String QUORUM =
        "Check the controllers and their disks with 'barnabas cluster status'.";
    static final String DEFECT = "This is a defect: please report it, with the node's log output.";
    static final String STORE =
        "Check the object store, and that the nodes may list, read, write and delete in it.";
  }

  @SuppressWarnings("ImmutableEnumChecker") // A record of two numbers.
  private final Retries retries;

  private final String duty;
  private final String consequence;
  private final String remedy;

  BackgroundTask(Retries retries, String duty, String consequence, String remedy) {
    this.retries = retries;
    this.duty = duty;
    this.consequence = consequence;
    this.remedy = remedy;
  }

  Retries retries() {
    return retries;
  }

  /** Completes "The task". */
  public String duty() {
    return duty;
  }

  /** What holds while it fails, as sentences. */
  public String consequence() {
    return consequence;
  }

  /** What the operator should do then, as a sentence. */
  public String remedy() {
    return remedy;
  }
}
