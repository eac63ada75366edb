/**
 * The object store of a node: its settings, and the client of S3. Only this package uses AWS's SDK,
 * which is not loaded unless a bucket is set. Start with {@link
 * io.barnabas.tiering.s3.StoreSettings}.
 */
@NullMarked
package io.barnabas.tiering.s3;

import org.jspecify.annotations.NullMarked;
