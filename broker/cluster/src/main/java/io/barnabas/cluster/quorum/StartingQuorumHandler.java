package io.barnabas.cluster.quorum;

import io.barnabas.api.Futures;
import io.barnabas.api.Handler;
import io.barnabas.net.Call;
import java.util.function.Supplier;
import org.apache.kafka.common.message.DescribeQuorumRequestData;
import org.apache.kafka.common.protocol.ApiKeys;

/**
 * Serves DescribeQuorum while the node is still starting and serves no other requests. The response
 * says how far startup has come.
 *
 * <p>Versions 0 to 2, like {@link DescribeQuorumHandler}.
 */
public final class StartingQuorumHandler extends Handler<DescribeQuorumRequestData> {
  private final LeaderlessQuorum quorum;
  private final Supplier<LeaderlessQuorum.LocalView> known;

  /**
   * Creates a handler that responds with the node's current view of the quorum.
   *
   * @param known called for each request; must not block
   */
  public StartingQuorumHandler(
      LeaderlessQuorum quorum, Supplier<LeaderlessQuorum.LocalView> known) {
    super(ApiKeys.DESCRIBE_QUORUM, 0, 2);
    this.quorum = quorum;
    this.known = known;
  }

  @Override
  public void handle(DescribeQuorumRequestData request, Call call) {
    Futures.respond(call, quorum.response(known.get(), call.version()));
  }
}
