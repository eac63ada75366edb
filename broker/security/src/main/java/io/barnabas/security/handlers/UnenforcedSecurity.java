package io.barnabas.security.handlers;

import io.barnabas.api.quotas.HostRates;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.SecurityImage;
import io.barnabas.security.settings.SecuritySettings;
import io.barnabas.settings.NodeSettings;
import java.util.LinkedHashSet;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Warns the operator that ACLs, quotas and credentials are stored but not enforced. Each kind is
 * logged once, as soon as the cluster has any. For one thread at a time.
 */
final class UnenforcedSecurity {
  private static final Logger LOG = LoggerFactory.getLogger(UnenforcedSecurity.class);

  private final NodeSettings settings;
  private final Set<String> known = new LinkedHashSet<>();

  UnenforcedSecurity(NodeSettings settings) {
    this.settings = settings;
  }

  /**
   * Logs a warning if the image has unenforced ACLs, quotas or credentials of a kind that has not
   * been logged yet.
   */
  void accept(ClusterImage image) {
    Set<String> found = findUnenforced(image.security(), settings);
    found.removeAll(known);
    known.addAll(found);
    if (!found.isEmpty()) {
      LOG.warn(
          "The cluster metadata has these, but this node does not enforce them: {}",
          String.join("; ", found));
    }
  }

  /** The kinds that the cluster has and this node does not enforce. */
  static Set<String> findUnenforced(SecurityImage security, NodeSettings settings) {
    Set<String> kinds = new LinkedHashSet<>();
    if (!security.acls().isEmpty() && !SecuritySettings.of(settings).enforcesAcls()) {
      kinds.add("ACLs, which authorizer.class.name would switch on");
    }
    if (!HostRates.ignoredHostNames(security).isEmpty()) {
      kinds.add(
          "the connection_creation_rate of "
              + String.join(" and ", HostRates.ignoredHostNames(security))
              + ", which should be given by address");
    }
    // A node that is only a controller stores them for the brokers.
    if (settings.cluster().isBroker()
        && !security.scramCredentials().isEmpty()
        && !hasScramListener(settings)) {
      kinds.add("SCRAM credentials");
    }
    return kinds;
  }

  private static boolean hasScramListener(NodeSettings settings) {
    return SecuritySettings.of(settings)
        .mechanisms()
        .anyMatch(mechanism -> mechanism.name().startsWith("SCRAM"));
  }
}
