package io.barnabas.tidy;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;

/** The classes of the product and its simulator. They are read once, because that takes long. */
final class Compiled {
  static final String PREFIX = "io.barnabas.";

  static final JavaClasses CLASSES =
      new ClassFileImporter()
          .withImportOption(new ImportOption.DoNotIncludeTests())
          .importPackages("io.barnabas");

  private Compiled() {}

  static boolean isOurs(JavaClass type) {
    return type.getName().startsWith(PREFIX);
  }

  /** A class's package without the common prefix. */
  static String packageOf(JavaClass type) {
    return type.getPackageName().substring(PREFIX.length());
  }

  /** The name of a class, or of the top-level class around it, without the common prefix. */
  static String topLevelName(JavaClass type) {
    return type.getName().substring(PREFIX.length()).replaceFirst("\\$.*", "");
  }
}
