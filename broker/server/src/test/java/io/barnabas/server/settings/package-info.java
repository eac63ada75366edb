/** Tests of a whole node's settings: the catalogue of all features, and Kafka's own files. */
@NullMarked
package io.barnabas.server.settings;

import org.jspecify.annotations.NullMarked;
