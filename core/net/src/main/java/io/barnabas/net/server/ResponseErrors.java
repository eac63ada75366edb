package io.barnabas.net.server;

import io.barnabas.net.ClientActivity;
import io.barnabas.net.RefusedRequest;
import io.barnabas.reports.clients.Refusal.Resource;
import io.barnabas.world.Counters;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.Message;

/**
 * Counts the error codes in responses as {@code request-errors[API, error]}. A response has a code
 * for each of its parts, such as partitions. NONE is not counted. Also notes the errors as the
 * client's refusals, except those of Produce and Fetch, whose handlers know more. Thread-safe.
 *
 * <p>Kafka's messages have no common method for their codes, so reflection finds the fields. The
 * responses to Produce and Fetch are read directly, because they are frequent.
 */
final class ResponseErrors {
  private static final Set<String> CODES = Set.of("errorCode", "partitionErrorCode");

  private static final ClassValue<List<Field>> FIELDS =
      new ClassValue<>() {
        @Override
        protected List<Field> computeValue(Class<?> type) {
          return errorCodeAndListFields(type);
        }
      };

  private final Counters counters;
  private final ApiKeys api;

  ResponseErrors(Counters counters, ApiKeys api) {
    this.counters = counters;
    this.api = api;
  }

  void count(ApiMessage response, ClientActivity client) {
    if (api == ApiKeys.PRODUCE && response instanceof ProduceResponseData produce) {
      countOfProduce(produce);
    } else if (api == ApiKeys.FETCH && response instanceof FetchResponseData fetch) {
      countOfFetch(fetch);
    } else {
      countErrorsByReflection(response, api == ApiKeys.API_VERSIONS ? ClientActivity.NONE : client);
    }
  }

  private void countOfProduce(ProduceResponseData response) {
    for (var topic : response.responses()) {
      var partitions = topic.partitionResponses();
      for (int i = 0; i < partitions.size(); i++) {
        countCode(partitions.get(i).errorCode());
      }
    }
  }

  private void countOfFetch(FetchResponseData response) {
    countCode(response.errorCode());
    for (int topic = 0; topic < response.responses().size(); topic++) {
      var partitions = response.responses().get(topic).partitions();
      for (int i = 0; i < partitions.size(); i++) {
        countCode(partitions.get(i).errorCode());
      }
    }
  }

  private void countErrorsByReflection(Message message, ClientActivity client) {
    try {
      for (Field field : FIELDS.get(message.getClass())) {
        if (field.getType() == short.class) {
          short code = field.getShort(message);
          countCode(code);
          recordRefusal(code, message, client);
        } else if (field.get(message) instanceof Collection<?> parts) {
          countOfParts(parts, client);
        }
      }
    } catch (IllegalAccessException e) {
      throw new IllegalStateException("the fields of " + message.getClass() + " are closed", e);
    }
  }

  private void countOfParts(Collection<?> parts, ClientActivity client) {
    for (Object each : parts) {
      if (!(each instanceof Message part)) {
        // A list of numbers or strings contains no error codes.
        return;
      }
      countErrorsByReflection(part, client);
    }
  }

  private void recordRefusal(short code, Message part, ClientActivity client) {
    if (part instanceof MetadataResponseTopic topic) {
      recordTopicRefusal(topic, client);
    } else if (code != 0
        && !(part instanceof MetadataResponsePartition)
        && !isRoutine(Errors.forCode(code))) {
      client.recordRefusal(RefusedRequest.of(api, Errors.forCode(code)));
    }
  }

  /**
   * Returns whether healthy clients get this error as a normal step of the protocol. Kafka's admin
   * client finds the type of a group by trying one describe request after another. Many
   * applications create their topics at every start, and scripts elect preferred leaders regularly.
   */
  private boolean isRoutine(Errors error) {
    return switch (error) {
      case MEMBER_ID_REQUIRED, REBALANCE_IN_PROGRESS, CONCURRENT_TRANSACTIONS -> true;
      case TOPIC_ALREADY_EXISTS, ELECTION_NOT_NEEDED -> true;
      case GROUP_ID_NOT_FOUND ->
          api == ApiKeys.CONSUMER_GROUP_DESCRIBE
              || api == ApiKeys.SHARE_GROUP_DESCRIBE
              || api == ApiKeys.STREAMS_GROUP_DESCRIBE;
      default -> false;
    };
  }

  /**
   * Records a topic's error in a Metadata response as a refusal of the client. If the topic has no
   * error, records the first error of its partitions.
   */
  private void recordTopicRefusal(MetadataResponseTopic topic, ClientActivity client) {
    if (topic.errorCode() != 0) {
      RefusedRequest refused = RefusedRequest.of(api, Errors.forCode(topic.errorCode()));
      client.recordRefusal(
          topic.name() == null ? refused : refused.withResource(Resource.topic(topic.name())));
      return;
    }
    for (MetadataResponsePartition partition : topic.partitions()) {
      if (partition.errorCode() != 0) {
        client.recordRefusal(
            RefusedRequest.of(api, Errors.forCode(partition.errorCode()))
                .withResource(Optional.ofNullable(topic.name()), partition.partitionIndex()));
        return;
      }
    }
  }

  private void countCode(short code) {
    if (code != 0) {
      counters.count("request-errors", api.name, Errors.forCode(code).name()).increment();
    }
  }

  private static List<Field> errorCodeAndListFields(Class<?> type) {
    List<Field> found = new ArrayList<>();
    for (Field field : type.getDeclaredFields()) {
      boolean isWanted =
          CODES.contains(field.getName()) || Collection.class.isAssignableFrom(field.getType());
      // The only private list of a message holds its unknown tagged fields.
      if (isWanted && !Modifier.isPrivate(field.getModifiers())) {
        field.setAccessible(true);
        found.add(field);
      }
    }
    return List.copyOf(found);
  }
}
