/**
 * The views and operations of a cluster's administrator, as typed records.
 *
 * <p>Owns what is read from a running cluster and what is changed in it, by Kafka's protocol and so
 * under its ACLs. Each subject has a package. Callers own arguments, layout and exit codes. The
 * components of a view are the keys of its JSON, so their names and order are an interface. This
 * package has the failures that all subjects share: start at {@link
 * io.barnabas.admin.AdminException}.
 */
@NullMarked
package io.barnabas.admin;

import org.jspecify.annotations.NullMarked;
