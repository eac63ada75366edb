/** The fields of metadata records as bytes: {@link RecordOutput} and {@link RecordInput}. */
@NullMarked
package io.barnabas.metadata.encoding;

import org.jspecify.annotations.NullMarked;
