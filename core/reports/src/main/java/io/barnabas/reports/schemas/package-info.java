/**
 * The schema registry's REST API over the Kafka port, and its statistics. Start at {@link
 * io.barnabas.reports.schemas.SchemaRequest}.
 */
@NullMarked
package io.barnabas.reports.schemas;

import org.jspecify.annotations.NullMarked;
