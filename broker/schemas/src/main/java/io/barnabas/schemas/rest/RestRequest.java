package io.barnabas.schemas.rest;

import io.barnabas.reports.schemas.SchemaRequest;

/**
 * A request, from the listener or from the Kafka port.
 *
 * @param takesNewFields whether the client skips fields that it does not know
 */
public record RestRequest(SchemaRequest http, boolean takesNewFields) {}
