package io.barnabas.formats.schema;

/**
 * A schema that another one uses.
 *
 * @param name by which the other one knows it: a type's full name, an import or a {@code $ref}
 */
public record Referenced(String name, String text) {}
