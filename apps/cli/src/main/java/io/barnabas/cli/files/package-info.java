/**
 * {@code barnabas log}: the commands that inspect a log's files offline, without a node.
 *
 * <p>They write nothing and take no lock. They report corrupt bytes and continue after them, and
 * keep only one batch in memory, however large a file is. Start at {@link
 * io.barnabas.cli.files.LogCommand}.
 */
@NullMarked
package io.barnabas.cli.files;

import org.jspecify.annotations.NullMarked;
