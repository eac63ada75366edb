package io.barnabas.schemas.state;

import io.barnabas.world.heap.HeapShare;
import io.barnabas.world.tasks.BackgroundTask;
import io.barnabas.world.tasks.Retries;

/** Declares the heap shares and background task of the schema registry. */
public final class SchemaDeclarations {
  public static final HeapShare STORED_SCHEMAS =
      HeapShare.named("schemas", "the schema registry's subjects and schemas")
          .percentOfHeap(0.1, 20)
          .holdsUpClientsAtLimit(
              "From 80 %, each user may add 2 %. At 90 %, all new schemas get HTTP status 422. At"
                  + " the limit, the node stops reading _schemas.");

  public static final HeapShare SCHEMA_REQUESTS =
      HeapShare.named(
              "schema_requests",
              "bodies over 2 KiB of the schema registry's requests and responses")
          .percentOfHeap(0.1, 4)
          .minLimitMib(16)
          .holdsUpClientsAtLimit("Further such requests get HTTP status 503.");

  public static final HeapShare PARSED_SCHEMAS =
      HeapShare.named("parsed_schemas", "schemas that the registry is parsing and comparing")
          .percentOfHeap(0.1, 10)
          .minLimitMib(24)
          .holdsUpClientsAtLimit(
              "Requests that need over 4 MiB wait, or get HTTP status 503. One that exceeds the"
                  + " limit alone gets 422.");

  public static final BackgroundTask SCHEMAS =
      BackgroundTask.named("SCHEMAS", Retries.quickly(30), "reads the schema registry's topic")
          .whileFailing(
              "The registry serves only the schemas that the node knows, and accepts no changes.",
              "Run 'barnabas explain topic _schemas'.");

  private SchemaDeclarations() {}
}
