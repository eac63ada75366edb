package io.barnabas.records.fetch;

import static org.apache.kafka.common.config.ConfigDef.Importance.LOW;
import static org.apache.kafka.common.config.ConfigDef.Range.atLeast;

import io.barnabas.settings.Declarations;
import io.barnabas.settings.NodeSettings;
import io.barnabas.settings.Setting;
import org.apache.kafka.common.config.ConfigDef.ValidString;

/** The settings of consumers' fetches. */
public final class FetchSettings {
  private static final int MIB = 1 << 20;
  private static final String RACK_AWARE_SELECTOR =
      "org.apache.kafka.common.replica.RackAwareReplicaSelector";
  private static final String LEADER_SELECTOR = "org.apache.kafka.common.replica.LeaderSelector";
  private static final Declarations.Builder DECLARE = new Declarations.Builder();

  static final Setting<Integer> MAX_BYTES =
      DECLARE
          .ofInt("fetch.max.bytes", 55 * MIB, atLeast(1024))
          .doc("The most bytes of records in one fetch response.");
  static final Setting<Integer> SESSION_SLOTS =
      DECLARE
          .ofInt("max.incremental.fetch.session.cache.slots", Integer.MAX_VALUE, atLeast(0))
          .doc(
              LOW,
              "How many fetch sessions of consumers are kept. By default only the heap share"
                  + " fetch_sessions limits them; Kafka's default is 1000.");
  private static final Setting<String> REPLICA_SELECTOR =
      DECLARE
          .ofString(
              "replica.selector.class",
              RACK_AWARE_SELECTOR,
              ValidString.in(RACK_AWARE_SELECTOR, LEADER_SELECTOR))
          .doc(
              "Chooses the replica for a consumer whose client.rack is not the leader's"
                  + " broker.rack. RackAwareReplicaSelector chooses an in-sync follower in the"
                  + " consumer's rack that has the records. LeaderSelector always chooses the"
                  + " leader. No other classes are accepted.");

  /** The declarations of the fetch settings, for the node's catalog of settings. */
  public static final Declarations ALL = DECLARE.build();

  private FetchSettings() {}

  /** Whether consumers are sent to an in-sync follower in their rack. */
  static boolean readsByRack(NodeSettings settings) {
    return settings.get(REPLICA_SELECTOR).equals(RACK_AWARE_SELECTOR);
  }
}
