package io.barnabas.net;

import io.barnabas.reports.clients.Refusal.Denial;
import io.barnabas.reports.clients.Refusal.Resource;
import io.barnabas.world.Printable;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * Describes an error that a client got for a request or for a part of one.
 *
 * @param error the error code; NONE for invalid records that were stored anyway
 * @param offset the offset that a fetch asked for
 * @param message may name the resource, but no other resource and no file
 */
public record RefusedRequest(
    ApiKeys api,
    Errors error,
    Optional<Resource> resource,
    OptionalInt partition,
    OptionalLong offset,
    Optional<String> message,
    Optional<Denial> denial) {
  /**
   * The longest resource name that is recorded. A longer name is dropped instead of shortened,
   * because ACLs cannot be checked for a part of a name.
   */
  private static final int MAX_NAME_CHARACTERS = 256;

  private static final int MAX_MESSAGE_CHARACTERS = 500;

  public RefusedRequest {
    resource = resource.filter(each -> each.name().length() <= MAX_NAME_CHARACTERS);
    message = message.map(text -> Printable.shortened(text, MAX_MESSAGE_CHARACTERS));
  }

  public static RefusedRequest of(ApiKeys api, Errors error) {
    return new RefusedRequest(
        api,
        error,
        Optional.empty(),
        OptionalInt.empty(),
        OptionalLong.empty(),
        Optional.empty(),
        Optional.empty());
  }

  public RefusedRequest withResource(Resource about) {
    return new RefusedRequest(api, error, Optional.of(about), partition, offset, message, denial);
  }

  /**
   * Returns a copy that refers to the given partition.
   *
   * @param topic empty if the request has an unknown topic id
   */
  public RefusedRequest withResource(Optional<String> topic, int index) {
    return new RefusedRequest(
        api, error, topic.map(Resource::topic), OptionalInt.of(index), offset, message, denial);
  }

  public RefusedRequest withOffset(long fetchOffset) {
    return new RefusedRequest(
        api, error, resource, partition, OptionalLong.of(fetchOffset), message, denial);
  }

  public RefusedRequest withMessage(@Nullable String sentence) {
    return new RefusedRequest(
        api, error, resource, partition, offset, Optional.ofNullable(sentence), denial);
  }

  public RefusedRequest withDenial(Denial decision) {
    return new RefusedRequest(
        api, error, resource, partition, offset, message, Optional.of(decision));
  }
}
