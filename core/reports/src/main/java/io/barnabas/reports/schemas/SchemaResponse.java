package io.barnabas.reports.schemas;

/**
 * A response of the schema registry's REST API.
 *
 * @param status of HTTP; 501 if the node has no registry, and 503 if the client should try again
 */
public record SchemaResponse(int status, String body) {}
