package io.barnabas.records.produce;

import io.barnabas.api.Countdown;
import io.barnabas.api.CurrentLeaders;
import io.barnabas.api.LegacyErrors;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.net.Call;
import io.barnabas.replica.Acks;
import io.barnabas.replica.AppendListener;
import io.barnabas.replica.AppendTicket;
import io.barnabas.replica.Replica;
import io.barnabas.world.Clock;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ProduceResponseData.LeaderIdAndEpoch;
import org.apache.kafka.common.message.ProduceResponseData.NodeEndpoint;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.message.ProduceResponseData.TopicProduceResponse;
import org.apache.kafka.common.message.ProduceResponseData.TopicProduceResponseCollection;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * The response to one Produce request, while it waits for its appends. The handler's thread fills
 * it in. The threads that acknowledge appends only set their outcomes. The last of them, or the
 * clock, sends the response.
 */
final class PendingProduce {
  private static final int FIRST_WITH_LEADERS = 10;
  private static final int FIRST_WITH_ALL_ERRORS = 4;

  private final Call call;
  private final CurrentLeaders leaders;
  private final @Nullable Acks acks;
  private final ProduceResponseData response;
  private final List<Awaited> awaited = new ArrayList<>(1);
  private final Countdown countdown = new Countdown(this::send);
  private boolean waitsForFollowers;

  /**
   * Measures how long this request waits for the disk and the followers, or is null if it is not
   * sampled. It is set before the countdown starts.
   */
  private @Nullable WaitSample sample;

  PendingProduce(Call call, CurrentLeaders leaders, @Nullable Acks acks, int topics) {
    this.call = call;
    this.leaders = leaders;
    this.acks = acks;
    response =
        new ProduceResponseData().setResponses(new TopicProduceResponseCollection(topics + 1));
  }

  Call call() {
    return call;
  }

  TopicProduceResponse topic(TopicProduceData topic) {
    TopicProduceResponse topicResponse =
        new TopicProduceResponse()
            .setName(topic.name())
            .setTopicId(topic.topicId())
            .setPartitionResponses(new ArrayList<>(topic.partitionData().size()));
    response.responses().add(topicResponse);
    return topicResponse;
  }

  /** Adds a partition's entry to the response, with base offset -1 until an append succeeds. */
  PartitionProduceResponse partition(TopicProduceResponse topic, int index) {
    PartitionProduceResponse partition =
        new PartitionProduceResponse().setIndex(index).setBaseOffset(-1);
    topic.partitionResponses().add(partition);
    return partition;
  }

  /** Registers an append whose acknowledgement the response must wait for. Does not block. */
  void addPendingAppend(Replica replica, PartitionProduceResponse partition, AppendTicket ticket) {
    waitsForFollowers |= acks == Acks.ALL && replica.inSyncReplicas().size() > 1;
    Awaited wait = new Awaited(replica.id().topic(), partition, ticket);
    awaited.add(wait);
    countdown.expectEvent();
    ticket.whenAcknowledged(wait);
  }

  /** Starts to fsync and to replicate all appends. */
  void startFlushAndReplication() {
    for (int i = 0; i < awaited.size(); i++) {
      awaited.get(i).ticket.startFlushAndReplication();
    }
  }

  /**
   * Sends the response as soon as all appends are acknowledged. The handler must have filled it in.
   */
  void respondWhenAcknowledged(Clock clock, int timeoutMs) {
    if (waitsForFollowers && call.activity().tryClaimWriteSample()) {
      sample = new WaitSample(clock);
      awaited.getLast().ticket.whenFlushed(sample);
    }
    countdown.start(clock, timeoutMs);
  }

  private void send() {
    for (int i = 0; i < awaited.size(); i++) {
      awaited.get(i).copyOutcomeToResponse();
    }
    if (sample != null) {
      sample.end(call.activity());
    }
    Errors failed = firstError();
    if (acks == Acks.NONE) {
      if (failed == Errors.NONE) {
        call.respondNothing();
      } else {
        // A producer with acks=0 reads no responses, so closing the connection is the only way to
        // signal the error.
        call.close("A produce request with acks=0 was refused with " + failed);
      }
      return;
    }
    if (failed != Errors.NONE && call.version() >= FIRST_WITH_LEADERS) {
      addLeaders();
    }
    if (failed != Errors.NONE && call.version() < FIRST_WITH_ALL_ERRORS) {
      translateErrors();
    }
    call.respond(response);
  }

  private Errors firstError() {
    for (TopicProduceResponse topic : response.responses()) {
      List<PartitionProduceResponse> partitions = topic.partitionResponses();
      for (int i = 0; i < partitions.size(); i++) {
        if (partitions.get(i).errorCode() != 0) {
          return Errors.forCode(partitions.get(i).errorCode());
        }
      }
    }
    return Errors.NONE;
  }

  private void translateErrors() {
    for (TopicProduceResponse topic : response.responses()) {
      for (PartitionProduceResponse partition : topic.partitionResponses()) {
        Errors error = Errors.forCode(partition.errorCode());
        partition.setErrorCode(
            LegacyErrors.translateForVersion(ApiKeys.PRODUCE, call.version(), error).code());
      }
    }
  }

  private void addLeaders() {
    for (TopicProduceResponse topic : response.responses()) {
      for (PartitionProduceResponse partition : topic.partitionResponses()) {
        if (partition.errorCode() == Errors.NOT_LEADER_OR_FOLLOWER.code()) {
          addLeader(topic.topicId(), topic.name(), partition);
        }
      }
    }
  }

  private void addLeader(Uuid topicId, String topic, PartitionProduceResponse partition) {
    CurrentLeaders.Leader leader =
        leaders.leader(topicId, topic, partition.index(), call.client().listenerName());
    partition.setCurrentLeader(
        new LeaderIdAndEpoch().setLeaderId(leader.id()).setLeaderEpoch(leader.epoch()));
    if (leader.endpoint().isPresent() && response.nodeEndpoints().find(leader.id()) == null) {
      MetadataRecord.Endpoint endpoint = leader.endpoint().get();
      response
          .nodeEndpoints()
          .add(
              new NodeEndpoint()
                  .setNodeId(leader.id())
                  .setHost(endpoint.host())
                  .setPort(endpoint.port())
                  .setRack(leader.rack().orElse(null)));
    }
  }

  /** One append that the response waits for. Any thread may set its outcome. */
  private final class Awaited implements AppendListener {
    private final String topic;
    private final PartitionProduceResponse partition;
    private final AppendTicket ticket;
    private volatile Errors outcome = Errors.REQUEST_TIMED_OUT;

    Awaited(String topic, PartitionProduceResponse partition, AppendTicket ticket) {
      this.topic = topic;
      this.partition = partition;
      this.ticket = ticket;
    }

    @Override
    public void accept(Errors error) {
      outcome = error;
      countdown.eventHappened();
    }

    @Override
    public boolean isAbandoned() {
      return countdown.isOver();
    }

    void copyOutcomeToResponse() {
      Errors error = outcome;
      partition.setErrorCode(error.code());
      if (error != Errors.NONE) {
        call.activity().recordRefusal(RefusedWrites.afterAppend(topic, partition.index(), error));
      }
    }
  }
}
