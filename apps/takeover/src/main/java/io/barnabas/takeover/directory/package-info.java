/**
 * A node's data directories: what Kafka has in them, and the steps that survive a crash. Start at
 * {@link io.barnabas.takeover.directory.DirectorySwap}.
 */
@NullMarked
package io.barnabas.takeover.directory;

import org.jspecify.annotations.NullMarked;
