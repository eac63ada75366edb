package io.barnabas.cli.records;

import io.barnabas.admin.records.RecordFilter;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of {@code barnabas consume} that filter records. A record must match all of them. */
final class FilterOptions {
  @Option(names = "--key", paramLabel = "KEY", description = "Only records with exactly this key.")
  private @Nullable String key;

  @Option(
      names = "--header",
      paramLabel = "NAME[=VALUE]",
      description = "Only records with this header. May be repeated.")
  private List<String> headers = new ArrayList<>();

  @Option(
      names = "--contains",
      paramLabel = "TEXT",
      description =
          "Only records with this text in their key, their value or a header's value. Case"
              + " matters. May be repeated.")
  private List<String> texts = new ArrayList<>();

  @Option(
      names = "--field",
      paramLabel = "PATH[=VALUE]",
      description =
          "Only records whose value is JSON with this field, such as customer.id=42 or"
              + " items[0].sku=a. May be repeated.")
  private List<String> fields = new ArrayList<>();

  RecordFilter filter() {
    return RecordFilter.of(Optional.ofNullable(key), headers, texts, fields);
  }
}
