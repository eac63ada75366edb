package io.barnabas.mirror.source;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ResponseMemoryTest {
  private static final int HUGE = 100 << 20;

  @Test
  void oneConnectionAtATimeGetsAHugeBuffer() {
    ResponseMemory memory = ResponseMemory.ofNode().ofSource();
    ResponseMemory.Share first = memory.newShare();
    ResponseMemory.Share second = memory.newShare();
    assertThat(first.resize(HUGE)).isTrue();
    assertThat(second.resize(HUGE)).isFalse();
    assertThat(second.resize(4 << 20)).isTrue();
    first.close();
    assertThat(first.resize(1)).isFalse();
    assertThat(second.resize(HUGE)).isTrue();
  }

  @Test
  void allSourcesOfANodeShareOneBound() {
    ResponseMemory node = ResponseMemory.ofNode();
    ResponseMemory.Share first = node.ofSource().newShare();
    ResponseMemory.Share third = node.ofSource().newShare();
    assertThat(first.resize(HUGE)).isTrue();
    assertThat(node.ofSource().newShare().resize(HUGE)).isTrue();
    assertThat(third.resize(HUGE)).isFalse();
    first.close();
    assertThat(third.resize(HUGE)).isTrue();
  }
}
