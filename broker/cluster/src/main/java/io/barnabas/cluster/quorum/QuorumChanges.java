package io.barnabas.cluster.quorum;

import io.barnabas.api.audit.Auditor;
import io.barnabas.api.audit.Change;
import io.barnabas.api.audit.Change.Deed;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.net.Call;
import java.util.stream.Stream;
import org.apache.kafka.common.message.AddRaftVoterRequestData;
import org.apache.kafka.common.message.AddRaftVoterResponseData;
import org.apache.kafka.common.message.RemoveRaftVoterRequestData;
import org.apache.kafka.common.message.RemoveRaftVoterResponseData;
import org.apache.kafka.common.message.UnregisterBrokerRequestData;
import org.apache.kafka.common.message.UnregisterBrokerResponseData;
import org.apache.kafka.common.message.UnregisterControllerRequestData;
import org.apache.kafka.common.message.UnregisterControllerResponseData;
import org.apache.kafka.common.message.UpdateFeaturesRequestData;
import org.apache.kafka.common.message.UpdateFeaturesResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;

/** Lists changes of voters, brokers, controllers and feature levels for the audit. */
final class QuorumChanges implements Auditor {
  @Override
  public boolean covers(ApiMessage request, Call call) {
    return !(request instanceof UpdateFeaturesRequestData update && update.validateOnly());
  }

  @Override
  public Stream<Change> changes(ApiMessage request, ApiMessage response, ClusterImage before) {
    return switch (response) {
      case UpdateFeaturesResponseData it ->
          ((UpdateFeaturesRequestData) request)
              .featureUpdates().stream()
                  .map(each ->
                      new Change(
                          Deed.SET_FEATURE,
                          "feature " + each.feature(),
                          " to " + each.maxVersionLevel(),
                          Errors.forCode(it.errorCode())));
      case UnregisterBrokerResponseData it ->
          Stream.of(
              new Change(
                  Deed.REMOVE,
                  "broker " + ((UnregisterBrokerRequestData) request).brokerId(),
                  it.errorCode()));
      case UnregisterControllerResponseData it ->
          Stream.of(
              new Change(
                  Deed.REMOVE,
                  "controller " + ((UnregisterControllerRequestData) request).controllerId(),
                  it.errorCode()));
      case AddRaftVoterResponseData it ->
          Stream.of(
              new Change(
                  Deed.ADD,
                  "voter " + ((AddRaftVoterRequestData) request).voterId(),
                  it.errorCode()));
      case RemoveRaftVoterResponseData it ->
          Stream.of(
              new Change(
                  Deed.REMOVE,
                  "voter " + ((RemoveRaftVoterRequestData) request).voterId(),
                  it.errorCode()));
      default -> Stream.empty();
    };
  }
}
