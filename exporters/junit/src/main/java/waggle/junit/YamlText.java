package waggle.junit;

import java.util.Arrays;
import java.util.Collection;
import java.util.Map;
import java.util.stream.Collectors;

/** Writes an exporter's args as YAML. A library for that would end up on the user's class path. */
final class YamlText {
  private YamlText() {}

  /** Any other object, such as a Duration or an enum, becomes its string. */
  static String of(Object value) {
    if (value instanceof Map<?, ?> map) {
      return map.entrySet().stream()
          .map(entry -> quoted(entry.getKey().toString()) + ": " + of(entry.getValue()))
          .collect(Collectors.joining(", ", "{", "}"));
    }
    if (value instanceof Collection<?> items) {
      return items.stream().map(YamlText::of).collect(Collectors.joining(", ", "[", "]"));
    }
    if (value instanceof Object[] items) {
      return of(Arrays.asList(items));
    }
    boolean isPlain = value == null || value instanceof Number || value instanceof Boolean;
    return isPlain ? String.valueOf(value) : quoted(value.toString());
  }

  /** Only ASCII, because the JVM encodes a command line by the locale. */
  private static String quoted(String text) {
    var out = new StringBuilder("\"");
    text.codePoints().forEach(point -> {
      if (point >= ' ' && point <= '~' && point != '"' && point != '\\') {
        out.append((char) point);
      } else {
        out.append(String.format("\\U%08x", point));
      }
    });
    return out.append('"').toString();
  }
}
