/**
 * Static checks of the sources, as tests: dependencies ({@link io.barnabas.tidy.ArchitectureTest}),
 * calls that only the real world may make ({@link io.barnabas.tidy.BannedCallsTest}), likely bugs
 * ({@link io.barnabas.tidy.ErrorProneTest}), sizes ({@link io.barnabas.tidy.TidyTest}) and
 * formatting ({@link io.barnabas.tidy.FormatTest}).
 *
 * <p>Exceptions are lines of {@code allowed-*.txt}, each with its reason; a line that nothing needs
 * any more fails the build.
 */
@NullMarked
package io.barnabas.tidy;

import org.jspecify.annotations.NullMarked;
