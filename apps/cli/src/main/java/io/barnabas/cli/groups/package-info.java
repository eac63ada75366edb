/**
 * The arguments and output of {@code barnabas groups}. Start at {@link
 * io.barnabas.cli.groups.GroupsCommand}.
 */
@NullMarked
package io.barnabas.cli.groups;

import org.jspecify.annotations.NullMarked;
