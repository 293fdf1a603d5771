package waggle.host;

import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.introspect.BeanPropertyDefinition;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/** Reports the settings of a configuration class, each with other values that are safe to try. */
final class Settings {
  private static final int DEEPEST = 4;
  // Words in the name of a setting that says where or how the exporter connects.
  private static final Pattern CONNECTS = Pattern.compile("\\b(url|uri|host|hostname|port|address"
      + "|server|endpoint|node|cluster|proxy|path|dir|directory|directories|folder|file|region"
      + "|broker|seed|member|replica|contact|sentinel|bootstrap|discovery|sniff|sandbox|stage"
      + "|environment|protocol|scheme|destination"
      + "|ssl|tls|http|secure|security|sasl|auth|authentication|credential|password|secret|token)"
      + "(e?s)?\\b");
  private static final Pattern PLAIN_ITEM = Pattern.compile("(?!localhost)[\\w -]*");

  private final ObjectMapper mapper;

  Settings(ObjectMapper mapper) {
    this.mapper = mapper;
  }

  void report(Object configuration) {
    try {
      if (Feedback.asksForSettings() && configuration != null) {
        report(mapper.constructType(configuration.getClass()), configuration, "", "", 0);
      }
    } catch (RuntimeException | LinkageError failure) {
      System.err.println("waggle: cannot list all settings of the exporter: " + failure);
    }
  }

  private void report(JavaType type, Object value, String name, String member, int depth) {
    List<BeanPropertyDefinition> properties = depth < DEEPEST ? propertiesOf(type) : List.of();
    for (BeanPropertyDefinition each : properties) {
      report(each.getPrimaryType(), valueOf(value, each.getInternalName()),
          name + (depth == 0 ? "" : ".") + each.getName(),
          SettingTexts.member(type.getRawClass().getName(), each.getInternalName()), depth + 1);
    }
    if (properties.isEmpty() && depth > 0) {
      String words = name.replaceAll("(?<=[a-z])(?=[A-Z])|(?<=[A-Z])(?=[A-Z][a-z]{2})|_", " ");
      boolean connects = CONNECTS.matcher(words.toLowerCase(Locale.ROOT)).find();
      Feedback.write(mapper.createObjectNode().put("setting", name)
          .set("others", mapper.valueToTree(connects ? List.of() : others(type, value))));
      if (!connects && type.hasRawClass(String.class) && (value == null || isPlain(value))) {
        SettingTexts.watch(name, member, (String) value);
      }
    }
  }

  private List<BeanPropertyDefinition> propertiesOf(JavaType type) {
    if (type.isContainerType() || type.isEnumType()
        || type.getRawClass().getClassLoader() == null) {
      return List.of();
    }
    return mapper.getDeserializationConfig().introspect(type).findProperties().stream()
        .filter(BeanPropertyDefinition::couldDeserialize)
        .sorted(Comparator.comparing(BeanPropertyDefinition::getName)).toList();
  }

  /** Null if it is unknown. Calling a getter would count as coverage, and might have effects. */
  private static Object valueOf(Object bean, String name) {
    Class<?> type = bean == null ? null : bean.getClass();
    for (; type != null; type = type.getSuperclass()) {
      try {
        Field field = type.getDeclaredField(name);
        return field.trySetAccessible() ? field.get(bean) : null;
      } catch (ReflectiveOperationException expected) {
        // A superclass may have it.
      }
    }
    return null;
  }

  private static List<?> others(JavaType type, Object value) {
    List<Object> values = new ArrayList<>();
    if (type.hasRawClass(boolean.class) || type.hasRawClass(Boolean.class)) {
      values.addAll(List.of(false, true));
    } else if (type.isEnumType()) {
      values.addAll(List.of(type.getRawClass().getEnumConstants()));
    } else if (type.isCollectionLikeType() || type.isArrayType()) {
      return otherLists(type.getContentType(), value instanceof Object[] array
          ? Arrays.asList(array) : value instanceof Collection<?> items ? items : List.of());
    }
    values.remove(value);
    return values;
  }

  /** No items, a single one, and all that exist. A list with anything like an address stays. */
  private static List<?> otherLists(JavaType itemType, Collection<?> items) {
    if (!items.stream().allMatch(Settings::isPlain)) {
      return List.of();
    }
    List<List<?>> lists = new ArrayList<>(items.isEmpty() ? List.of() : List.of(List.of()));
    List<?> all =
        itemType.isEnumType() ? List.of(itemType.getRawClass().getEnumConstants()) : List.of();
    if (items.size() != 1) {
      (items.isEmpty() ? all : items).stream().min(Comparator.comparing(Object::toString))
          .ifPresent(first -> lists.add(List.of(first)));
    }
    if (all.size() > Math.max(1, items.size())) {
      lists.add(all);
    }
    return lists;
  }

  static boolean isPlain(Object item) {
    return item instanceof Enum || item instanceof Number
        || (item instanceof String text && PLAIN_ITEM.matcher(text).matches());
  }
}
