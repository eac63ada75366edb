package io.barnabas.admin.declared;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.barnabas.admin.AdminException;
import io.barnabas.world.Printable;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.snakeyaml.engine.v2.api.DumpSettings;
import org.snakeyaml.engine.v2.api.lowlevel.Present;
import org.snakeyaml.engine.v2.common.FlowStyle;
import org.snakeyaml.engine.v2.common.ScalarStyle;
import org.snakeyaml.engine.v2.events.DocumentEndEvent;
import org.snakeyaml.engine.v2.events.DocumentStartEvent;
import org.snakeyaml.engine.v2.events.Event;
import org.snakeyaml.engine.v2.events.ImplicitTuple;
import org.snakeyaml.engine.v2.events.MappingEndEvent;
import org.snakeyaml.engine.v2.events.MappingStartEvent;
import org.snakeyaml.engine.v2.events.ScalarEvent;
import org.snakeyaml.engine.v2.events.SequenceEndEvent;
import org.snakeyaml.engine.v2.events.SequenceStartEvent;
import org.snakeyaml.engine.v2.events.StreamEndEvent;
import org.snakeyaml.engine.v2.events.StreamStartEvent;

/** Writes maps, lists, numbers and text as YAML that readers of YAML 1.1 and 1.2 read alike. */
public final class YamlWriter {
  /** Text that needs no quotes: a decimal number, or a word that no reader takes for a boolean. */
  private static final Pattern PLAIN =
      Pattern.compile(
          "(?i)(?!(y|n|yes|no|on|off|null)$)[a-z_][a-z0-9_.-]*|-?(0|[1-9][0-9]*)(\\.[0-9]*[1-9])?");

  private final List<Event> events = new ArrayList<>();

  private YamlWriter() {}

  /**
   * Returns the text of a document.
   *
   * @throws AdminException if the text exceeds the limits of a file that can be applied
   */
  public static String write(Map<String, Object> document) {
    YamlWriter writer = new YamlWriter();
    writer.events.add(new StreamStartEvent());
    writer.events.add(new DocumentStartEvent(false, Optional.empty(), Map.of()));
    writer.add(document, FlowStyle.BLOCK);
    writer.events.add(new DocumentEndEvent(false));
    writer.events.add(new StreamEndEvent());
    DumpSettings settings =
        DumpSettings.builder()
            .setSplitLines(false)
            .setIndicatorIndent(2)
            .setIndentWithIndicator(true)
            .build();
    String text = new Present(settings).emitToString(writer.events.iterator());
    try {
      YamlReader.read("The file", text.getBytes(UTF_8));
    } catch (AdminException e) {
      throw new AdminException(e.getMessage() + " Use --prefix or --only.", e);
    }
    return text;
  }

  /** Adds the events of a value. Each item of a list is written on one line. */
  private void add(Object value, FlowStyle style) {
    switch (value) {
      case Map<?, ?> map -> {
        events.add(new MappingStartEvent(Optional.empty(), Optional.empty(), true, style));
        map.forEach((key, each) -> {
          add(key, style);
          add(each, style);
        });
        events.add(new MappingEndEvent());
      }
      case List<?> list -> {
        FlowStyle own = list.stream().allMatch(String.class::isInstance) ? FlowStyle.FLOW : style;
        events.add(new SequenceStartEvent(Optional.empty(), Optional.empty(), true, own));
        list.forEach(each -> add(each, FlowStyle.FLOW));
        events.add(new SequenceEndEvent());
      }
      case Double number -> addScalar(BigDecimal.valueOf(number).toPlainString());
      default -> addScalar(value.toString());
    }
  }

  private void addScalar(String text) {
    boolean isBlock =
        text.contains("\n")
            && text.chars().noneMatch(it -> it != '\n' && Printable.needsEscape((char) it));
    ScalarStyle style =
        PLAIN.matcher(text).matches()
            ? ScalarStyle.PLAIN
            : isBlock ? ScalarStyle.LITERAL : ScalarStyle.DOUBLE_QUOTED;
    events.add(
        new ScalarEvent(
            Optional.empty(), Optional.empty(), new ImplicitTuple(true, true), text, style));
  }
}
