/**
 * JSON of records, for reports, the commands and the HTTP API. Start at {@link
 * io.barnabas.reports.json.Json}.
 */
@NullMarked
package io.barnabas.reports.json;

import org.jspecify.annotations.NullMarked;
