package io.barnabas.cluster.quorum;

import io.barnabas.api.Futures;
import io.barnabas.api.Handler;
import io.barnabas.net.Call;
import java.util.function.Supplier;
import org.apache.kafka.common.message.DescribeQuorumRequestData;
import org.apache.kafka.common.protocol.ApiKeys;

/**
 * Tells how far the start of this node has come, before it serves anything else.
 *
 * <p>Versions 0 to 2, as {@link DescribeQuorumHandler}.
 */
public final class StartingQuorumHandler extends Handler<DescribeQuorumRequestData> {
  private final LeaderlessQuorum quorum;
  private final Supplier<LeaderlessQuorum.Known> known;

  /**
   * Responds from the node's view at the time of each request.
   *
   * @param known must not wait
   */
  public StartingQuorumHandler(LeaderlessQuorum quorum, Supplier<LeaderlessQuorum.Known> known) {
    super(ApiKeys.DESCRIBE_QUORUM, 0, 2);
    this.quorum = quorum;
    this.known = known;
  }

  @Override
  public void handle(DescribeQuorumRequestData request, Call call) {
    Futures.respond(call, quorum.response(known.get(), call.version()));
  }
}
