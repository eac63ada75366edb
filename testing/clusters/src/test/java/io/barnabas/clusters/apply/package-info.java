/** Files that declare topics, users and schemas, applied to simulated clusters and exported. */
@NullMarked
package io.barnabas.clusters.apply;

import org.jspecify.annotations.NullMarked;
