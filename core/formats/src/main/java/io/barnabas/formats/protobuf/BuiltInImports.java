package io.barnabas.formats.protobuf;

import com.google.protobuf.AnyProto;
import com.google.protobuf.ApiProto;
import com.google.protobuf.DescriptorProtos;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.DurationProto;
import com.google.protobuf.EmptyProto;
import com.google.protobuf.FieldMaskProto;
import com.google.protobuf.SourceContextProto;
import com.google.protobuf.StructProto;
import com.google.protobuf.TimestampProto;
import com.google.protobuf.TypeProto;
import com.google.protobuf.WrappersProto;
import java.util.Arrays;
import java.util.Optional;

/** The files that clients import without registering them. */
final class BuiltInImports {
  private static final String META =
      """
      package confluent;
      import "google/protobuf/descriptor.proto";
      message Meta {
        string doc = 1; map<string, string> params = 2; repeated string tags = 3;
        repeated Rule rules = 4;
      }
      message Rule { string name = 1; string doc = 2; string expr = 3; string sql = 4; }
      extend google.protobuf.FileOptions { Meta file_meta = 1088; }
      extend google.protobuf.MessageOptions { Meta message_meta = 1088; }
      extend google.protobuf.FieldOptions { Meta field_meta = 1088; }
      extend google.protobuf.EnumOptions { Meta enum_meta = 1088; }
      extend google.protobuf.EnumValueOptions { Meta enum_value_meta = 1088; }
      """;

  /** The files of google/type, each after a line with its name. */
  private static final String GOOGLE_TYPES =
      """
      # calendar_period
      enum CalendarPeriod {
        CALENDAR_PERIOD_UNSPECIFIED = 0; DAY = 1; WEEK = 2; FORTNIGHT = 3; MONTH = 4; QUARTER = 5;
        HALF = 6; YEAR = 7;
      }
      # color
      import "google/protobuf/wrappers.proto";
      message Color {
        float red = 1; float green = 2; float blue = 3; google.protobuf.FloatValue alpha = 4;
      }
      # date
      message Date { int32 year = 1; int32 month = 2; int32 day = 3; }
      # datetime
      import "google/protobuf/duration.proto";
      message DateTime {
        int32 year = 1; int32 month = 2; int32 day = 3; int32 hours = 4; int32 minutes = 5;
        int32 seconds = 6; int32 nanos = 7;
        oneof time_offset { google.protobuf.Duration utc_offset = 8; TimeZone time_zone = 9; }
      }
      message TimeZone { string id = 1; string version = 2; }
      # dayofweek
      enum DayOfWeek {
        DAY_OF_WEEK_UNSPECIFIED = 0; MONDAY = 1; TUESDAY = 2; WEDNESDAY = 3; THURSDAY = 4;
        FRIDAY = 5; SATURDAY = 6; SUNDAY = 7;
      }
      # decimal
      message Decimal { string value = 1; }
      # expr
      message Expr {
        string expression = 1; string title = 2; string description = 3; string location = 4;
      }
      # fraction
      message Fraction { int64 numerator = 1; int64 denominator = 2; }
      # interval
      import "google/protobuf/timestamp.proto";
      message Interval {
        google.protobuf.Timestamp start_time = 1; google.protobuf.Timestamp end_time = 2;
      }
      # latlng
      message LatLng { double latitude = 1; double longitude = 2; }
      # localized_text
      message LocalizedText { string text = 1; string language_code = 2; }
      # money
      message Money { string currency_code = 1; int64 units = 2; int32 nanos = 3; }
      # month
      enum Month {
        MONTH_UNSPECIFIED = 0; JANUARY = 1; FEBRUARY = 2; MARCH = 3; APRIL = 4; MAY = 5; JUNE = 6;
        JULY = 7; AUGUST = 8; SEPTEMBER = 9; OCTOBER = 10; NOVEMBER = 11; DECEMBER = 12;
      }
      # phone_number
      message PhoneNumber {
        message ShortCode { string region_code = 1; string number = 2; }
        oneof kind { string e164_number = 1; ShortCode short_code = 2; }
        string extension = 3;
      }
      # postal_address
      message PostalAddress {
        int32 revision = 1; string region_code = 2; string language_code = 3;
        string postal_code = 4; string sorting_code = 5; string administrative_area = 6;
        string locality = 7; string sublocality = 8; repeated string address_lines = 9;
        repeated string recipients = 10; string organization = 11;
      }
      # quaternion
      message Quaternion { double x = 1; double y = 2; double z = 3; double w = 4; }
      # timeofday
      message TimeOfDay { int32 hours = 1; int32 minutes = 2; int32 seconds = 3; int32 nanos = 4; }
      """;

  private BuiltInImports() {}

  /**
   * Returns the compiled descriptor if the import is one of Protobuf's own files, which a reference
   * cannot replace.
   */
  static Optional<FileDescriptor> compiled(String name) {
    return Optional.ofNullable(
        switch (name) {
          case "google/protobuf/any.proto" -> AnyProto.getDescriptor();
          case "google/protobuf/api.proto" -> ApiProto.getDescriptor();
          case "google/protobuf/descriptor.proto" -> DescriptorProtos.getDescriptor();
          case "google/protobuf/duration.proto" -> DurationProto.getDescriptor();
          case "google/protobuf/empty.proto" -> EmptyProto.getDescriptor();
          case "google/protobuf/field_mask.proto" -> FieldMaskProto.getDescriptor();
          case "google/protobuf/source_context.proto" -> SourceContextProto.getDescriptor();
          case "google/protobuf/struct.proto" -> StructProto.getDescriptor();
          case "google/protobuf/timestamp.proto" -> TimestampProto.getDescriptor();
          case "google/protobuf/type.proto" -> TypeProto.getDescriptor();
          case "google/protobuf/wrappers.proto" -> WrappersProto.getDescriptor();
          default -> null;
        });
  }

  static Optional<String> text(String name) {
    Optional<String> declarations =
        switch (name) {
          case "confluent/meta.proto" -> Optional.of(META);
          case "confluent/type/decimal.proto" ->
              Optional.of(
                  "package confluent.type;message Decimal { bytes value = 1; uint32 precision = 2;"
                      + " int32 scale = 3; }");
          case "confluent/types/decimal.proto" ->
              Optional.of("import public \"confluent/type/decimal.proto\";");
          case "confluent/type/variant.proto" ->
              Optional.of(
                  "package confluent.type; message Variant { bytes metadata = 1; bytes value = 2;"
                      + " }");
          default -> googleType(name);
        };
    return declarations.map(it -> "syntax = \"proto3\";" + it);
  }

  private static Optional<String> googleType(String name) {
    return Arrays.stream(GOOGLE_TYPES.substring(2).split("# ", -1))
        .map(file -> file.split("\n", 2))
        .filter(file -> name.equals("google/type/" + file[0] + ".proto"))
        .map(file -> "package google.type;" + file[1])
        .findFirst();
  }
}
