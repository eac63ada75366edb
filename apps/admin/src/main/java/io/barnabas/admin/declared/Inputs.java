package io.barnabas.admin.declared;

import io.barnabas.admin.AdminException;

/**
 * The files and environment variables that a declaration refers to. Each method throws an {@link
 * AdminException} if its input cannot be read.
 */
public interface Inputs {
  String schemaInFile(String path);

  String passwordInFile(String path);

  String variable(String name);
}
