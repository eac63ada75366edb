package io.barnabas.cli.text;

import io.barnabas.admin.records.RecordContent;
import io.barnabas.reports.json.Json;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/** Formats bytes that are usually text. */
public final class Bytes {
  private Bytes() {}

  /**
   * Bytes for people, on one line: text in quotation marks, other bytes as {@code 0x} and
   * hexadecimal digits, and absent bytes as {@code null}.
   */
  public static String quoted(byte @Nullable [] bytes) {
    if (bytes == null) {
      return "null";
    }
    return RecordContent.text(bytes)
        .filter(text -> text.codePoints().noneMatch(Bytes::isInvisible))
        .map(Json::of)
        .orElseGet(() -> "0x" + HexFormat.of().formatHex(bytes));
  }

  /** Whether this is a control character that does not occur in text. */
  private static boolean isInvisible(int codePoint) {
    return Character.isISOControl(codePoint)
        && codePoint != '\n'
        && codePoint != '\r'
        && codePoint != '\t';
  }
}
