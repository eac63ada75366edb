package io.barnabas.schemas.outside;

import java.util.LinkedHashMap;
import java.util.Optional;
import org.apache.kafka.common.security.auth.KafkaPrincipal;

/**
 * Remembers the references of the schemas that each user has recently read from the external
 * registry. A user that may read a schema may also read the schemas it refers to, and the external
 * registry has no cheap way to look that up. Thread-safe.
 */
final class KnownReferences {
  private static final int MAX_ENTRIES = 2_000;
  private static final int MAX_SUBJECT_CHARACTERS = 256;

  private record Key(KafkaPrincipal user, String subject, String version) {}

  /**
   * Maps a user and a referenced version to the readable subject through which the user reached
   * that version. The oldest entry is first.
   */
  private final LinkedHashMap<Key, String> through = new LinkedHashMap<>();

  synchronized void add(KafkaPrincipal user, String subject, int version, String readable) {
    if (Math.max(subject.length(), readable.length()) <= MAX_SUBJECT_CHARACTERS) {
      through.putLast(new Key(user, subject, Integer.toString(version)), readable);
    }
    if (through.size() > MAX_ENTRIES) {
      through.pollFirstEntry();
    }
  }

  /**
   * Returns a subject that the user has read and whose schema refers to this version, if one is
   * remembered. The caller must check its ACL again, since it may have changed.
   */
  synchronized Optional<String> referrer(KafkaPrincipal user, String subject, String version) {
    return Optional.ofNullable(through.get(new Key(user, subject, version)));
  }
}
