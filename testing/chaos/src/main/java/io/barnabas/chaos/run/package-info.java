/**
 * One run with random faults, from the load to the verdict, and its reports in Markdown and HTML.
 * Start reading at {@link io.barnabas.chaos.run.FaultRun}.
 */
@NullMarked
package io.barnabas.chaos.run;

import org.jspecify.annotations.NullMarked;
