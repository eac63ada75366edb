package io.barnabas.net.sasl;

import io.barnabas.world.World;
import java.util.Optional;

/** The settings with which this node authenticates at a listener of other nodes. Immutable. */
public interface SaslAccount {
  String mechanism();

  /**
   * Returns the name that ACLs and super.users know this account by, or empty if the settings do
   * not show it.
   */
  Optional<String> userName();

  /**
   * Returns the credentials for this account's connections. Contacts no server.
   *
   * @param purpose names the credentials in reports and metrics, such as by their listener
   */
  SaslIdentity createIdentity(World world, String purpose);
}
