package io.barnabas.world;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class MemoTest {
  private final List<String> computed = new ArrayList<>();
  private final Memo<String, String, String> memo = new Memo<>(this::compute, String::length);

  private String compute(String source, String key) {
    computed.add(key);
    return source + key;
  }

  @Test
  void aResultIsComputedOnceForEachSource() {
    assertThat(memo.get("old ", "a")).isEqualTo("old a");
    assertThat(memo.get("old ", "b")).isEqualTo("old b");
    assertThat(memo.get("old ", "a")).isEqualTo("old a");
    assertThat(computed).containsExactly("a", "b");
    assertThat(memo.get("new ", "a")).isEqualTo("new a");
    assertThat(memo.get("old ", "a")).isEqualTo("old a");
  }

  @Test
  void aLongKeyIsNotKept() {
    String key = "x".repeat(Memo.MAX_KEY_CHARACTERS + 1);
    assertThat(memo.get("", key)).isEqualTo(key);
    assertThat(memo.get("", key)).isEqualTo(key);
    assertThat(computed).containsExactly(key, key);
  }

  @Test
  void oneKeyTooManyMakesSpace() {
    for (int i = 0; i <= Memo.MAX_KEYS; i++) {
      var _ = memo.get("", "key " + i);
    }
    computed.clear();
    var _ = memo.get("", "key " + Memo.MAX_KEYS);
    var _ = memo.get("", "key 0");
    assertThat(computed).containsExactly("key 0");
  }

  @Test
  void longKeysMakeSpaceEarlier() {
    String first = "x".repeat(Memo.MAX_KEY_CHARACTERS);
    var _ = memo.get("", first);
    for (int i = 0; i < 2 * Memo.MAX_CHARACTERS / Memo.MAX_KEY_CHARACTERS; i++) {
      var _ = memo.get("", (i + first).substring(0, first.length()));
    }
    computed.clear();
    var _ = memo.get("", first);
    assertThat(computed).containsExactly(first);
  }
}
