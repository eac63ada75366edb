package io.barnabas.reports.schemas;

/**
 * A response of the schema registry's REST API.
 *
 * @param status the HTTP status; 501 if the node has no registry, and 503 if the client should
 *     retry
 */
public record SchemaResponse(int status, String body) {}
