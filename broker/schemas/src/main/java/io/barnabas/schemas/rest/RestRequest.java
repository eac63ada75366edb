package io.barnabas.schemas.rest;

import io.barnabas.reports.schemas.SchemaRequest;

/**
 * A request to the registry's REST API, received over HTTP or inside a Kafka request.
 *
 * @param takesNewFields whether the client ignores unknown JSON fields in responses
 */
public record RestRequest(SchemaRequest http, boolean takesNewFields) {}
