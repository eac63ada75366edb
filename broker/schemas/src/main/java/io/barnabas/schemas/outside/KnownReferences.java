package io.barnabas.schemas.outside;

import java.util.LinkedHashMap;
import java.util.Optional;
import org.apache.kafka.common.security.auth.KafkaPrincipal;

/**
 * The references of the schemas that users have just read. A user that may read a schema may read
 * what it refers to, and the outside registry has no cheap way to tell that. Thread-safe.
 */
final class KnownReferences {
  private static final int MAX_ENTRIES = 2_000;
  private static final int MAX_SUBJECT_CHARACTERS = 256;

  private record Key(KafkaPrincipal user, String subject, String version) {}

  /** The subject through which the user came to each. The oldest entry is first. */
  private final LinkedHashMap<Key, String> through = new LinkedHashMap<>();

  synchronized void add(KafkaPrincipal user, String subject, int version, String readable) {
    if (Math.max(subject.length(), readable.length()) <= MAX_SUBJECT_CHARACTERS) {
      through.putLast(new Key(user, subject, Integer.toString(version)), readable);
    }
    if (through.size() > MAX_ENTRIES) {
      through.pollFirstEntry();
    }
  }

  /** A subject whose schema refers to this version. Its ACL may have changed since. */
  synchronized Optional<String> referrer(KafkaPrincipal user, String subject, String version) {
    return Optional.ofNullable(through.get(new Key(user, subject, version)));
  }
}
