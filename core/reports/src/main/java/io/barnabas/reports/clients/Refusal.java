package io.barnabas.reports.clients;

import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;

/**
 * Requests of one client that got the same error for the same resource.
 *
 * @param api such as Produce
 * @param error Kafka's name, such as NOT_ENOUGH_REPLICAS
 * @param resource empty if the error is not about one, or if the caller may not describe it
 * @param partition of the last such request
 * @param offset that the last such fetch asked for
 * @param message the node's own sentence about the last such request
 * @param denial set if the ACLs on this node refused it
 */
public record Refusal(
    String api,
    String error,
    Optional<Resource> resource,
    OptionalInt partition,
    OptionalLong offset,
    Optional<String> message,
    Optional<Denial> denial,
    long count,
    long firstMs,
    long lastMs) {

  /** The sentence of a write that was refused for lack of disk space. */
  public static final String DISK_FULL = "The disk is full";

  /** Begins the sentence about a record whose schema ID was checked. */
  public static final String SCHEMA_CHECK = "Schema validation: ";

  /** In place of an error's name: the records were stored, because the topic only counts such. */
  public static final String ONLY_COUNTED = "INVALID_RECORD_ACCEPTED";

  /**
   * A topic, a group or another subject of ACLs.
   *
   * @param type Kafka's name, such as TOPIC
   */
  public record Resource(String type, String name) {
    public static Resource topic(String name) {
      return new Resource("TOPIC", name);
    }
  }

  /**
   * A decision of the ACLs.
   *
   * @param operation Kafka's name, such as WRITE
   * @param acl the ACL that denies the operation
   */
  public record Denial(String operation, Reason reason, Optional<DenyingAcl> acl) {}

  public enum Reason {
    DENIED_BY_ACL,
    NO_ACL_ALLOWS,
    /** Only super users may send the requests between nodes. */
    NOT_A_NODE,
    /** The caller may not describe ACLs. */
    UNKNOWN
  }

  /** An ACL that denies. Its resource type is that of the refusal. */
  public record DenyingAcl(
      String principal, String host, String operation, String resourceName, boolean isPrefix) {}

  public boolean isOfSchemaCheck() {
    return message.filter(each -> each.startsWith(SCHEMA_CHECK)).isPresent();
  }

  /** The topic, if the resource is one. */
  public Optional<String> topic() {
    return resource.filter(each -> each.equals(Resource.topic(each.name()))).map(Resource::name);
  }
}
