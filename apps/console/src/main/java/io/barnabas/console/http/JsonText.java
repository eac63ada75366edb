package io.barnabas.console.http;

import java.util.Map;
import java.util.stream.Collectors;

/** Writes numbers, booleans and texts as a JSON object. */
final class JsonText {
  private JsonText() {}

  static String of(Map<String, ?> values) {
    return values.entrySet().stream()
        .map(each -> quoted(each.getKey()) + ":" + value(each.getValue()))
        .collect(Collectors.joining(",", "{", "}"));
  }

  private static String value(Object value) {
    return value instanceof Number || value instanceof Boolean
        ? value.toString()
        : quoted(String.valueOf(value));
  }

  private static String quoted(String text) {
    StringBuilder quoted = new StringBuilder("\"");
    for (int i = 0; i < text.length(); i++) {
      char each = text.charAt(i);
      if (each == '"' || each == '\\') {
        quoted.append('\\').append(each);
      } else if (each < ' ') {
        quoted.append("\\u00").append(each < 16 ? "0" : "").append(Integer.toHexString(each));
      } else {
        quoted.append(each);
      }
    }
    return quoted.append('"').toString();
  }
}
