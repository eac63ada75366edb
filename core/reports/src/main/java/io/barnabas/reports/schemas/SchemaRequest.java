package io.barnabas.reports.schemas;

import io.barnabas.reports.OperationRequest;

/**
 * A request of the schema registry's REST API. Any broker serves it with the ACLs and the audit of
 * the registry's own listener.
 *
 * @param path with its query, and with the escapes of a URL
 * @param body empty if there is none
 */
public record SchemaRequest(String method, String path, String body)
    implements OperationRequest<SchemaResponse> {}
