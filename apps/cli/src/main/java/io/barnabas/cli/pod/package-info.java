/** {@code barnabas pod}: the commands that the scripts of the Helm chart run. */
@NullMarked
package io.barnabas.cli.pod;

import org.jspecify.annotations.NullMarked;
