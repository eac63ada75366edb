package io.barnabas.cli.schemas;

import io.barnabas.admin.AdminException;
import io.barnabas.admin.InvalidArgumentException;
import io.barnabas.admin.schemas.SchemaText;
import io.barnabas.admin.schemas.SubjectVersion;
import io.barnabas.admin.schemas.Subjects;
import io.barnabas.cli.options.PropertiesFile;
import io.barnabas.formats.schema.SchemaLimits;
import io.barnabas.formats.schema.SchemaType;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The arguments that name a subject, and a file with a new schema for it. */
public final class SchemaFile {
  private static final Pattern REFERENCE = Pattern.compile("([^=]+)=(.+):([0-9]{1,9})");

  @Parameters(
      index = "0",
      paramLabel = "SUBJECT",
      description = "The subject, such as orders-value.")
  private String subject = "";

  @Parameters(
      index = "1",
      paramLabel = "FILE",
      description = "The file with the schema, or - for standard input.")
  private String file = "";

  @Option(
      names = "--type",
      paramLabel = "TYPE",
      description =
          "avro, protobuf or json. Default: inferred from the file extension .avsc or"
              + " .proto, else the type of the subject's latest version.")
  private @Nullable SchemaType type;

  @Option(
      names = "--reference",
      paramLabel = "NAME=SUBJECT:VERSION",
      description =
          "A schema that this one references. NAME is its Avro type name, Protobuf"
              + " import or $ref. May be repeated.")
  private List<String> references = new ArrayList<>();

  String subject() {
    return subject;
  }

  SchemaText read(Subjects registry) {
    List<SchemaText.Reference> used = references.stream().map(SchemaFile::reference).toList();
    return new SchemaText(text(), Optional.of(type(registry)), used);
  }

  private static SchemaText.Reference reference(String text) {
    Matcher parts = REFERENCE.matcher(text);
    if (!parts.matches()) {
      throw new InvalidArgumentException(
          "Write a reference as in --reference money.proto=money:1, not as '%s'.".formatted(text));
    }
    return new SchemaText.Reference(
        parts.group(1), parts.group(2), Integer.parseInt(parts.group(3)));
  }

  private SchemaType type(Subjects registry) {
    return Optional.ofNullable(type)
        .or(() -> SchemaText.typeOfFile(file))
        .or(() -> registry.latest(subject).map(SubjectVersion::type))
        .orElseThrow(() ->
            new InvalidArgumentException(
                "Say with --type avro, protobuf or json what the schema is."));
  }

  private String text() {
    try (InputStream in = file.equals("-") ? System.in : new FileInputStream(file)) {
      return text(in);
    } catch (IOException e) {
      throw new AdminException("The file cannot be read: " + e.getMessage() + ".", e);
    }
  }

  /** Reads the text of a schema, in any encoding of a settings file. */
  public static String text(InputStream in) throws IOException {
    byte[] bytes = in.readNBytes(SchemaLimits.MAX_SCHEMA_BYTES + 1);
    if (bytes.length > SchemaLimits.MAX_SCHEMA_BYTES) {
      throw new AdminException(String.valueOf(SchemaLimits.tooLarge().getMessage()));
    }
    String text = PropertiesFile.text(bytes);
    SchemaKeywords.rejectNonSchemaJson(text);
    // Convert bare carriage returns: a comment in a schema ends only at a line feed, so it would
    // otherwise swallow the rest of the file.
    return text.contains("\n") ? text : text.replace('\r', '\n');
  }
}
