/**
 * The administration library behind the command line and the console: typed views of a running
 * cluster, and operations that change it.
 *
 * <p>All requests use Kafka's protocol, so the cluster's ACLs apply. Each subject has a subpackage;
 * callers handle arguments, layout and exit codes. The components of a view are the keys of its
 * JSON, so their names and order must not change. This package has the shared error handling: start
 * at {@link io.barnabas.admin.AdminException}.
 */
@NullMarked
package io.barnabas.admin;

import org.jspecify.annotations.NullMarked;
