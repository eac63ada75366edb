package io.barnabas.formats.protobuf;

import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.EnumDescriptorProto;
import com.google.protobuf.DescriptorProtos.EnumValueDescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto.Label;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.DescriptorProtos.MethodDescriptorProto;
import com.google.protobuf.DescriptorProtos.ServiceDescriptorProto;
import com.google.protobuf.ExtensionRegistry;
import com.google.protobuf.Message;
import io.barnabas.formats.schema.InvalidSchemaException;
import io.barnabas.formats.schema.SchemaLimits;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Prints a file descriptor, which need not be valid. Messages keep their order, because records
 * name them by their index. For one use.
 */
final class ProtoPrinter {
  private enum Form {
    CANONICAL,
    NORMALIZED,
    LOOK_UP
  }

  private final ProtoOptions options;
  private final boolean isProto3;
  private final Form form;
  private final StringBuilder text = new StringBuilder();
  private int depth;

  /** Whether the next line begins a new section of its block. */
  private boolean needsGap;

  private ProtoPrinter(FileDescriptorProto file, ExtensionRegistry extensions, Form form) {
    this.options = new ProtoOptions(extensions);
    this.isProto3 = file.getSyntax().equals("proto3");
    this.form = form;
  }

  static String print(FileDescriptorProto file, ExtensionRegistry extensions) {
    return new ProtoPrinter(file, extensions, Form.CANONICAL).printFile(file);
  }

  /**
   * Prints a file's normalized form, in which imports, options, fields, enum constants and reserved
   * ranges are sorted.
   */
  static String printSorted(FileDescriptorProto file, ExtensionRegistry extensions) {
    return new ProtoPrinter(file, extensions, Form.NORMALIZED).printFile(file);
  }

  /**
   * Prints a file's form for lookups. It is the normalized form with every map printed as a map,
   * even if that changes the indexes of nested messages.
   */
  static String printForLookUp(FileDescriptorProto file, ExtensionRegistry extensions) {
    return new ProtoPrinter(file, extensions, Form.LOOK_UP).printFile(file);
  }

  private String printFile(FileDescriptorProto file) {
    if (file.getSyntax().equals("editions")) {
      throw new InvalidSchemaException("Editions are not supported: use proto2 or proto3.");
    }
    if (file.hasSyntax() || form != Form.CANONICAL) {
      printLine("syntax = " + ProtoNames.quoted(ProtoSource.syntax(file)) + ";");
    }
    if (!file.getPackage().isEmpty()) {
      printLine("package " + file.getPackage() + ";");
    }
    printSection(sorted(imports(file), Comparator.naturalOrder()), this::printLine);
    declareOptions(file.getOptions());
    printSection(file.getMessageTypeList(), this::printMessage);
    printEnums(file.getEnumTypeList());
    extensions(file.getExtensionList());
    printSection(file.getServiceList(), this::printService);
    return text.toString();
  }

  private static List<String> imports(FileDescriptorProto file) {
    Set<Integer> shared = Set.copyOf(file.getPublicDependencyList());
    Set<Integer> weak = Set.copyOf(file.getWeakDependencyList());
    Map<String, List<String>> byKind = new TreeMap<>();
    for (int i = 0; i < file.getDependencyCount(); i++) {
      String kind = shared.contains(i) ? "public " : (weak.contains(i) ? "weak " : "");
      byKind
          .computeIfAbsent(kind, _ -> new ArrayList<>())
          .add("import " + kind + ProtoNames.quoted(file.getDependency(i)) + ";");
    }
    return byKind.values().stream().flatMap(List::stream).toList();
  }

  private void printMessage(DescriptorProto message) {
    Map<String, DescriptorProto> maps = mapEntryTypes(message);
    Map<Integer, List<FieldDescriptorProto>> byOneof =
        sorted(message.getFieldList(), Comparator.comparingInt(FieldDescriptorProto::getNumber))
            .stream()
            .collect(
                Collectors.groupingBy(
                    it -> it.hasOneofIndex() && !it.getProto3Optional() ? it.getOneofIndex() : -1,
                    LinkedHashMap::new,
                    Collectors.toList()));
    openBlock("message " + message.getName());
    printReserved(
        message.getReservedRangeList().stream()
            .map(it -> range(it.getStart(), it.getEnd() - 1, ProtoReader.MAX_FIELD_NUMBER)),
        message.getReservedNameList());
    declareOptions(message.getOptions());
    printSection(
        byOneof.getOrDefault(-1, List.of()), it -> printField(it, typeWithLabel(it, maps)));
    printSection(
        byOneof.entrySet().stream().filter(it -> it.getKey() != -1).toList(),
        it -> printOneof(message, it.getKey(), it.getValue()));
    printSection(
        message.getExtensionRangeList().stream()
            .map(it -> range(it.getStart(), it.getEnd() - 1, ProtoReader.MAX_FIELD_NUMBER))
            .toList(),
        range -> printLine("extensions " + range + ";"));
    printSection(
        message.getNestedTypeList().stream().filter(it -> !maps.containsKey(it.getName())).toList(),
        this::printMessage);
    printEnums(message.getEnumTypeList());
    extensions(message.getExtensionList());
    closeBlock();
  }

  /**
   * Returns the entry types that are printed as maps, by name. An entry before another nested
   * message is printed as a message, so that the other one keeps the index by which clients'
   * records name it. The normalized form waives that only for a single nested message, which cannot
   * be mistaken for another.
   */
  private Map<String, DescriptorProto> mapEntryTypes(DescriptorProto message) {
    Set<String> used =
        message.getFieldList().stream()
            .filter(it -> it.getLabel() == Label.LABEL_REPEATED && namesItsEntry(it))
            .map(it -> ProtoNames.mapEntryName(it.getName()))
            .collect(Collectors.toSet());
    boolean keepsIndexes =
        switch (form) {
          case CANONICAL -> true;
          case NORMALIZED ->
              message.getNestedTypeList().stream()
                      .filter(it -> !it.getOptions().getMapEntry())
                      .count()
                  > 1;
          case LOOK_UP -> false;
        };
    Map<String, DescriptorProto> maps = new HashMap<>();
    for (DescriptorProto nested : message.getNestedTypeList()) {
      if (nested.getOptions().getMapEntry()
          && nested.getFieldCount() == 2
          && used.contains(nested.getName())) {
        maps.put(nested.getName(), nested);
      } else if (keepsIndexes) {
        maps.clear();
      }
    }
    return maps;
  }

  private static boolean namesItsEntry(FieldDescriptorProto field) {
    return ("." + field.getTypeName()).endsWith("." + ProtoNames.mapEntryName(field.getName()));
  }

  private void printOneof(DescriptorProto message, int index, List<FieldDescriptorProto> fields) {
    if (index < 0 || index >= message.getOneofDeclCount()) {
      throw new InvalidSchemaException(
          "A field of %s is in no oneof.".formatted(message.getName()));
    }
    openBlock("oneof " + message.getOneofDecl(index).getName());
    declareOptions(message.getOneofDecl(index).getOptions());
    printSection(fields, it -> printField(it, type(it)));
    closeBlock();
  }

  private String typeWithLabel(FieldDescriptorProto field, Map<String, DescriptorProto> maps) {
    DescriptorProto entry = maps.get(ProtoNames.mapEntryName(field.getName()));
    if (entry != null && namesItsEntry(field)) {
      return "map<" + type(entry.getField(0)) + ", " + type(entry.getField(1)) + ">";
    }
    return switch (field.getLabel()) {
      case LABEL_REPEATED -> "repeated " + type(field);
      case LABEL_REQUIRED -> "required " + type(field);
      case LABEL_OPTIONAL ->
          (isProto3 && !field.getProto3Optional() ? "" : "optional ") + type(field);
    };
  }

  private static String type(FieldDescriptorProto field) {
    if (field.getType() == FieldDescriptorProto.Type.TYPE_GROUP) {
      throw ProtoNames.unsupportedGroupError("The schema");
    }
    return field.hasTypeName() ? field.getTypeName() : ProtoNames.scalarTypeName(field.getType());
  }

  private void printField(FieldDescriptorProto field, String type) {
    List<String> all = new ArrayList<>(optionTexts(field.getOptions()));
    if (field.hasDefaultValue()) {
      String value = field.getDefaultValue();
      all.add(
          "default = "
              + switch (field.getType()) {
                case TYPE_STRING -> ProtoNames.quoted(value);
                case TYPE_BYTES -> "\"" + value + "\"";
                // Wire cannot read the plus of an exponent.
                default -> value.replace("+", "");
              });
    }
    if (field.hasJsonName() && !field.getJsonName().equals(ProtoNames.jsonName(field.getName()))) {
      all.add("json_name = " + ProtoNames.quoted(field.getJsonName()));
    }
    printNumbered(type + " " + field.getName(), field.getNumber(), all);
  }

  private void printNumbered(String name, int number, List<String> all) {
    String suffix =
        switch (all.size()) {
          case 0 -> "";
          case 1 -> " [" + all.getFirst() + "]";
          default -> ProtoOptions.bracketed(" [", all, "]");
        };
    printLine(name + " = " + number + suffix + ";");
  }

  private void printEnums(List<EnumDescriptorProto> types) {
    for (EnumDescriptorProto type :
        sorted(types, Comparator.comparing(EnumDescriptorProto::getName))) {
      openBlock("enum " + type.getName());
      printReserved(
          type.getReservedRangeList().stream()
              .map(it -> range(it.getStart(), it.getEnd(), Integer.MAX_VALUE)),
          type.getReservedNameList());
      declareOptions(type.getOptions());
      // The first constant is the default, so it stays first.
      Comparator<EnumValueDescriptorProto> order =
          Comparator.comparingLong(it ->
              it.getNumber() == type.getValue(0).getNumber() ? Long.MIN_VALUE : it.getNumber());
      printSection(
          sorted(type.getValueList(), order),
          it -> printNumbered(it.getName(), it.getNumber(), optionTexts(it.getOptions())));
      closeBlock();
    }
  }

  private void extensions(List<FieldDescriptorProto> fields) {
    fields.stream()
        .collect(
            Collectors.groupingBy(
                FieldDescriptorProto::getExtendee, LinkedHashMap::new, Collectors.toList()))
        .forEach((extendee, own) -> {
          printGap();
          openBlock("extend " + extendee);
          own.forEach(it -> printField(it, typeWithLabel(it, Map.of())));
          closeBlock();
        });
  }

  private void printService(ServiceDescriptorProto service) {
    openBlock("service " + service.getName());
    declareOptions(service.getOptions());
    printSection(service.getMethodList(), this::printMethod);
    closeBlock();
  }

  private void printMethod(MethodDescriptorProto method) {
    String head =
        "rpc %s(%s) returns (%s)"
            .formatted(
                method.getName(),
                (method.getClientStreaming() ? "stream " : "") + method.getInputType(),
                (method.getServerStreaming() ? "stream " : "") + method.getOutputType());
    if (optionTexts(method.getOptions()).isEmpty()) {
      printLine(head + ";");
    } else {
      openBlock(head);
      declareOptions(method.getOptions());
      closeBlock();
    }
  }

  private static String range(int first, int last, int max) {
    return first == last ? "" + first : first + " to " + (last == max ? "max" : "" + last);
  }

  private void printReserved(Stream<String> ranges, List<String> names) {
    for (List<String> values :
        List.of(ranges.toList(), names.stream().map(ProtoNames::quoted).toList())) {
      if (!values.isEmpty()) {
        Comparator<String> order =
            Comparator.comparingInt((String it) -> (it + " ").indexOf(' ')).thenComparing(it -> it);
        printLine("reserved " + String.join(", ", sorted(values, order)) + ";");
      }
    }
  }

  private List<String> optionTexts(Message all) {
    return sorted(options.texts(all), Comparator.comparing(it -> it.substring(0, it.indexOf('='))));
  }

  private void declareOptions(Message all) {
    printSection(optionTexts(all), option -> printLine("option " + option + ";"));
  }

  private <T> List<T> sorted(List<T> items, Comparator<T> order) {
    return form == Form.CANONICAL ? items : items.stream().sorted(order).toList();
  }

  private <T> void printSection(List<T> items, Consumer<T> print) {
    if (!items.isEmpty()) {
      printGap();
      items.forEach(print);
    }
  }

  private void printGap() {
    if (needsGap) {
      text.append('\n');
      needsGap = false;
    }
  }

  private void openBlock(String head) {
    printLine(head + " {");
    depth++;
    needsGap = false;
  }

  private void closeBlock() {
    depth--;
    printLine("}");
  }

  private void printLine(String lines) {
    for (String line : lines.split("\n", -1)) {
      text.repeat("  ", depth).append(line).append('\n');
      if (text.length() > SchemaLimits.MAX_SCHEMA_BYTES) {
        throw SchemaLimits.tooLarge();
      }
    }
    needsGap = true;
  }
}
