/** Declares the background tasks that the other packages of the server module run. */
@NullMarked
package io.barnabas.server.tasks;

import org.jspecify.annotations.NullMarked;
