package io.barnabas.console.api;

import io.barnabas.admin.records.NewRecord;
import io.barnabas.admin.records.PageLimits;
import io.barnabas.admin.records.RecordDecoder;
import io.barnabas.admin.records.RecordFilter;
import io.barnabas.admin.records.RecordLine;
import io.barnabas.admin.records.RecordScanner;
import io.barnabas.admin.records.ScanPage;
import io.barnabas.admin.records.ScanRequest;
import io.barnabas.admin.records.ScanRequest.Order;
import io.barnabas.admin.schemas.FieldFormat;
import io.barnabas.admin.schemas.SchemaContext;
import io.barnabas.admin.schemas.Subjects;
import io.barnabas.admin.topics.LogPosition;
import io.barnabas.console.endpoint.Caller;
import io.barnabas.console.endpoint.Endpoint;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import org.apache.kafka.common.IsolationLevel;

/** Searches, exports and produces records. */
final class RecordEndpoints {
  private static final int DEFAULT_RECORDS = 50;
  private static final int DEFAULT_FIELD_BYTES = 2 << 10;
  private static final long DEFAULT_SCAN_BYTES = 256 << 20;

  /**
   * The input of a search for one page of records. The components that select records are named
   * after the options of {@code barnabas consume}.
   */
  record Search(
      String topic,
      List<Integer> partition,
      Optional<String> from,
      Optional<String> until,
      boolean isCommitted,
      Optional<String> key,
      List<String> header,
      List<String> contains,
      List<String> field,
      Optional<FieldFormat> keyFormat,
      Optional<FieldFormat> valueFormat,
      Optional<String> context,
      Optional<Order> order,
      @Endpoint.LongText Optional<String> cursor,
      OptionalInt max,
      OptionalInt maxFieldBytes,
      OptionalLong maxScanBytes) {}

  record Export(
      String topic,
      List<Integer> partition,
      Optional<String> from,
      Optional<String> until,
      boolean isCommitted,
      Optional<String> key,
      List<String> header,
      List<String> contains,
      List<String> field,
      Optional<FieldFormat> keyFormat,
      Optional<FieldFormat> valueFormat,
      Optional<String> context) {
    private ScanRequest request(Order order) {
      return new ScanRequest(
          topic,
          partition,
          order,
          LogPosition.parse(from.orElse(order == Order.FOLLOW ? "end" : "beginning")),
          LogPosition.parse(until.orElse("end")),
          isCommitted ? IsolationLevel.READ_COMMITTED : IsolationLevel.READ_UNCOMMITTED,
          RecordFilter.of(key, header, contains, field));
    }
  }

  record Produce(String topic, @Endpoint.LongText NewRecord record) {}

  private RecordEndpoints() {}

  static List<Endpoint<?, ?>> all() {
    return List.of(
        Endpoint.search(
            "/topics/{topic}/records/search",
            "One page of records. Repeat the request with the page's cursor to continue.",
            Search.class,
            ScanPage.class,
            RecordEndpoints::search),
        Endpoint.export(
            "/topics/{topic}/records/export",
            "Whole records as JSON lines, as barnabas consume --json prints them.",
            Export.class,
            RecordLine.class,
            RecordEndpoints::export),
        Endpoint.post(
            "/topics/{topic}/records",
            "Produces one record with acks=all.",
            Produce.class,
            NewRecord.Produced.class,
            (caller, input) ->
                input
                    .record()
                    .produce(
                        caller.admin(),
                        caller.clientProperties(),
                        new Subjects(caller.reports()),
                        caller.schemaHeap(),
                        input.topic())));
  }

  private static ScanPage search(Caller caller, Search in) {
    Export chosen =
        new Export(
            in.topic(),
            in.partition(),
            in.from(),
            in.until(),
            in.isCommitted(),
            in.key(),
            in.header(),
            in.contains(),
            in.field(),
            in.keyFormat(),
            in.valueFormat(),
            in.context());
    ScanRequest request = chosen.request(in.order().orElse(Order.OLDEST_FIRST));
    PageLimits limits =
        new PageLimits(
            in.max().orElse(DEFAULT_RECORDS),
            in.maxFieldBytes().orElse(DEFAULT_FIELD_BYTES),
            in.maxScanBytes().orElse(DEFAULT_SCAN_BYTES));
    try (RecordScanner scanner = scanner(caller, chosen)) {
      return scanner.page(request, in.cursor(), limits);
    }
  }

  private static void export(Caller caller, Export input, Endpoint.Lines<RecordLine> lines)
      throws IOException {
    try (RecordScanner scanner = scanner(caller, input)) {
      scanner.export(
          input.request(Order.OLDEST_FIRST),
          line -> {
            try {
              lines.write(line);
            } catch (IOException e) {
              throw new UncheckedIOException(e);
            }
          });
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
  }

  private static RecordScanner scanner(Caller caller, Export chosen) {
    RecordDecoder decoder =
        RecordDecoder.of(
            chosen.keyFormat().orElse(FieldFormat.BYTES),
            chosen.valueFormat().orElse(FieldFormat.BYTES),
            chosen.context().map(SchemaContext::named),
            caller.reports(),
            caller.memoryBytes(),
            caller.schemaHeap());
    return new RecordScanner(
        caller.admin(), caller.clientProperties(), caller.memoryBytes(), decoder);
  }
}
