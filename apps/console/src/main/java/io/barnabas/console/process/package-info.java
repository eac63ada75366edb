/** Reads the figures that Linux keeps of this process: {@link ProcessFiles}. */
@NullMarked
package io.barnabas.console.process;

import org.jspecify.annotations.NullMarked;
