/**
 * Barnabas's tagged fields in Kafka's messages.
 *
 * <p>Owns the list of the tags, and how a field is read and written; no other package touches raw
 * tagged fields. Start at {@link io.barnabas.reports.tags.TaggedField}.
 */
@NullMarked
package io.barnabas.reports.tags;

import org.jspecify.annotations.NullMarked;
