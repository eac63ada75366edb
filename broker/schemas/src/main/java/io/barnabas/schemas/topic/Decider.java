package io.barnabas.schemas.topic;

import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.Features;
import io.barnabas.metadata.ReleaseLevels;
import io.barnabas.net.Access;
import io.barnabas.schemas.rest.NormalForms;
import io.barnabas.schemas.rest.Outcome;
import io.barnabas.schemas.rest.RestCall;
import io.barnabas.schemas.rest.SchemaParser;
import io.barnabas.schemas.rest.ServiceState;
import io.barnabas.schemas.rest.SubjectAcls;
import io.barnabas.schemas.rest.Target;
import io.barnabas.schemas.state.Registry;
import io.barnabas.world.heap.HeapAllowance;
import io.barnabas.world.heap.HeapLease;
import java.util.Optional;

/** Runs a request's endpoint on a snapshot. Thread-safe. */
public record Decider(WriteGuard guard, NormalForms normalForms, HeapAllowance heap) {
  /**
   * Runs the request's endpoint on a snapshot, without writing anything. May take seconds. Throws a
   * {@link RestException} if the request is refused.
   */
  public Outcome decide(Target target, Snapshot state, Access access) {
    return decide(target, state, access, true);
  }

  /**
   * Runs the request's endpoint on a snapshot like {@link #decide}, but returns empty if a schema
   * would have to be parsed.
   */
  public Optional<Outcome> decideWithoutParsing(Target target, Snapshot state, Access access) {
    try {
      return Optional.of(decide(target, state, access, false));
    } catch (SchemaParser.ParsingNeededException _) {
      return Optional.empty();
    }
  }

  private Outcome decide(Target target, Snapshot state, Access access, boolean mayParse) {
    Registry registry = guard.registryOf(state);
    ClusterImage image = guard.node().image();
    ServiceState service =
        new ServiceState(
            image.clusterId(),
            guard.whyReadOnly(state).isEmpty(),
            Features.release(image) >= ReleaseLevels.SCHEMA_CONTEXTS);
    try (HeapLease lease = HeapLease.of(heap)) {
      SchemaParser parser = new SchemaParser(registry.index(), normalForms, lease, mayParse);
      return target
          .endpoint()
          .apply(new RestCall(target, registry, service, new SubjectAcls(access), parser));
    }
  }
}
