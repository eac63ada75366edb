/**
 * Protobuf, in the syntaxes proto2 and proto3.
 *
 * <p>Wire parses the text, which becomes a file descriptor with names and options as they were
 * written. That is printed as the canonical form. Protobuf's own library then links it, and the
 * linked descriptor is compared, converts records, and gives the normalized and the serialized
 * form. Start at {@link io.barnabas.formats.protobuf.ProtobufSchema}.
 */
@NullMarked
package io.barnabas.formats.protobuf;

import org.jspecify.annotations.NullMarked;
