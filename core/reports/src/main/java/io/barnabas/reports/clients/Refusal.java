package io.barnabas.reports.clients;

import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;

/**
 * The requests of one client that got the same error for the same resource.
 *
 * @param api the API's name, such as Produce
 * @param error Kafka's name of the error, such as NOT_ENOUGH_REPLICAS
 * @param resource empty if the error is not about a resource, or if the caller may not describe it
 * @param partition the partition of the last such request
 * @param offset the offset that the last such fetch asked for
 * @param message the node's error message for the last such request
 * @param denial present if the ACLs on this node refused the request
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

  /** The error message of a write that was refused for lack of disk space. */
  public static final String DISK_FULL = "The disk is full";

  /** The prefix of the message about a record that failed the validation of its schema ID. */
  public static final String SCHEMA_CHECK = "Schema validation: ";

  /**
   * The pseudo error name for records that failed schema validation but were stored, because the
   * topic only counts invalid records.
   */
  public static final String ONLY_COUNTED = "INVALID_RECORD_ACCEPTED";

  /**
   * A topic, a group or another resource that ACLs apply to.
   *
   * @param type Kafka's name of the resource type, such as TOPIC
   */
  public record Resource(String type, String name) {
    public static Resource topic(String name) {
      return new Resource("TOPIC", name);
    }
  }

  /**
   * Why the ACLs denied a request.
   *
   * @param operation Kafka's name of the denied operation, such as WRITE
   * @param acl the ACL that denies the operation, if there is one
   */
  public record Denial(String operation, Reason reason, Optional<DenyingAcl> acl) {}

  public enum Reason {
    DENIED_BY_ACL,
    NO_ACL_ALLOWS,
    /** The request is one between nodes, which only super users may send. */
    NOT_A_NODE,
    /** The reason for the denial is withheld, because the caller may not describe ACLs. */
    UNKNOWN
  }

  /** The DENY ACL that caused a refusal. Its resource type is that of the refused resource. */
  public record DenyingAcl(
      String principal, String host, String operation, String resourceName, boolean isPrefix) {}

  public boolean isOfSchemaCheck() {
    return message.filter(each -> each.startsWith(SCHEMA_CHECK)).isPresent();
  }

  /** Returns the name of the refused resource if it is a topic, and otherwise empty. */
  public Optional<String> topic() {
    return resource.filter(each -> each.equals(Resource.topic(each.name()))).map(Resource::name);
  }
}
