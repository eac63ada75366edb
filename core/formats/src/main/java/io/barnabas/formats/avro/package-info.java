/**
 * Avro.
 *
 * <p>Apache Avro parses and prints the schemas. This package links, checks and compares them and
 * converts records itself, because the library bounds neither its steps nor what a record makes it
 * allocate, and its readers load the classes that a schema names. Start at {@link
 * io.barnabas.formats.avro.AvroSchema}.
 */
@NullMarked
package io.barnabas.formats.avro;

import org.jspecify.annotations.NullMarked;
