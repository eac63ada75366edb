package io.barnabas.schemas.state;

import io.barnabas.world.heap.HeapShare;
import java.util.Optional;
import org.pcollections.PSortedMap;
import org.pcollections.TreePMap;

/** An immutable sorted map of strings, with an upper estimate of its heap use. */
public record TextMap(PSortedMap<String, String> texts, long heapBytes) {
  static final TextMap EMPTY = new TextMap(TreePMap.empty(), 0);

  private static final int ENTRY_BYTES = 48;

  public Optional<String> get(String name) {
    return Optional.ofNullable(texts.get(name));
  }

  /** Sets a text, or removes it. */
  TextMap with(String name, Optional<String> text) {
    return new TextMap(
        text.isPresent() ? texts.plus(name, text.get()) : texts.minus(name),
        heapBytes + bytesOf(name, text) - bytesOf(name, get(name)));
  }

  private static long bytesOf(String name, Optional<String> text) {
    return text.map(each -> ENTRY_BYTES + HeapShare.bytesOf(name) + HeapShare.bytesOf(each))
        .orElse(0L);
  }
}
