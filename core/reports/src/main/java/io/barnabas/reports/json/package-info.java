/**
 * Converts Java records to and from JSON, for reports, the command line and the HTTP API. Start at
 * {@link io.barnabas.reports.json.Json}.
 */
@NullMarked
package io.barnabas.reports.json;

import org.jspecify.annotations.NullMarked;
