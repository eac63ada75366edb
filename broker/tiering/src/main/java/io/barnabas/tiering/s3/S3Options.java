package io.barnabas.tiering.s3;

import java.net.URI;
import java.util.Optional;

/**
 * Where the bucket is, and how to authenticate.
 *
 * @param prefix of all keys; empty, or with a slash at its end
 * @param endpoint empty for AWS
 * @param isPathStyle whether requests to the endpoint name the bucket in the path, and not in the
 *     host
 * @param credentials the name of their source
 */
record S3Options(
    String bucket,
    String prefix,
    Optional<URI> endpoint,
    boolean isPathStyle,
    String region,
    String credentials) {}
