/**
 * {@code produce} and {@code consume}. Owns the formats of their lines. Start at {@link
 * io.barnabas.cli.records.ProduceCommand}.
 */
@NullMarked
package io.barnabas.cli.records;

import org.jspecify.annotations.NullMarked;
