package io.barnabas.admin.security;

import io.barnabas.reports.clients.ClientKey;
import java.util.List;

/**
 * What a change of ACLs does. Where they are not enforced, the losses are those that an authorizer
 * would cause.
 *
 * @param created without those that exist already
 * @param deleted without those that do not exist
 * @param deniedClients connected clients that produce or fetch, and no longer could
 * @param locksOutCaller whether the caller could no longer list or change ACLs
 * @param knowsSettings false if super.users and allow.everyone.if.no.acl.found could not be read,
 *     and are assumed to be unset, or if an authorizer plug-in has rules of its own
 * @param isTruncated whether there are more losses or denied clients than are listed
 */
public record AclEffect(
    List<Acl> created,
    List<Acl> deleted,
    List<Loss> losses,
    List<DeniedClient> deniedClients,
    boolean locksOutCaller,
    boolean isEnforced,
    boolean knowsSettings,
    boolean isTruncated) {

  /**
   * Operations that a principal may perform on a resource now, but not after the ACL change.
   *
   * @param principal User:* stands for all principals that no ACL names
   * @param resource such as {@code topic orders}
   */
  public record Loss(String principal, String host, String resource, List<String> operations) {}

  public record DeniedClient(ClientKey key, String operation, String topic) {}
}
