/** Reports on SCRAM users. {@link PasswordsQuery} asks whether passwords are the stored ones. */
@NullMarked
package io.barnabas.reports.users;

import org.jspecify.annotations.NullMarked;
