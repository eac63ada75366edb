package io.barnabas.reports.schemas;

import io.barnabas.reports.OperationRequest;

/**
 * A request of the schema registry's REST API, sent over Kafka's protocol. Any broker serves it
 * with the same ACLs and audit as the registry's own listener.
 *
 * @param path the URL-encoded path, including its query string
 * @param body empty if there is none
 */
public record SchemaRequest(String method, String path, String body)
    implements OperationRequest<SchemaResponse> {}
