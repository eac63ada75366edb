package io.barnabas.schemas.topic;

import io.barnabas.net.Access;
import io.barnabas.schemas.rest.NormalForms;
import io.barnabas.schemas.rest.Outcome;
import io.barnabas.schemas.rest.RestCall;
import io.barnabas.schemas.rest.SchemaParser;
import io.barnabas.schemas.rest.SubjectAcls;
import io.barnabas.schemas.rest.Target;
import io.barnabas.schemas.state.Registry;
import io.barnabas.world.heap.HeapAllowance;
import io.barnabas.world.heap.HeapLease;

/** Runs a request's endpoint on a snapshot. Thread-safe. */
public record Decider(WriteGuard guard, NormalForms normalForms, HeapAllowance heap) {
  /** Throws a {@link RestException} if the request is refused. May compute for seconds. */
  public Outcome decide(Target target, Snapshot state, Access access) {
    Registry registry = guard.registryOf(state);
    boolean isWritable = guard.whyReadOnly(state).isEmpty();
    try (HeapLease lease = HeapLease.of(heap)) {
      SchemaParser parser = new SchemaParser(registry.index(), normalForms, lease);
      return target
          .endpoint()
          .apply(new RestCall(target, registry, isWritable, new SubjectAcls(access), parser));
    }
  }
}
