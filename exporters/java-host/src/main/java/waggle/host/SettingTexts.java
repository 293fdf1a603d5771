package waggle.host;

import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * Reports the texts with which the exporter compares its settings as a whole. A setting is
 * recognised by its field or getter, and elsewhere by its value.
 */
final class SettingTexts {
  /** A comparison of `operand` with `constant`. Its class compares it with all `constants`. */
  record Site(String operand, String constant, List<String> constants) {}

  static final Map<Integer, Site> SITES = new ConcurrentHashMap<>();

  private record Setting(String name, String member, String value) {}

  private static final int LONGEST = 60;
  private static final List<Setting> WATCHED = new CopyOnWriteArrayList<>();

  private SettingTexts() {}

  /** The same for a field and its getter. */
  static String member(String owner, String name) {
    String property = name.startsWith("get") ? name.substring("get".length()) : name;
    return owner.replace('/', '.') + "." + property.toLowerCase(Locale.ROOT);
  }

  static void forget() {
    WATCHED.clear();
  }

  /** `value` may be null. */
  static void watch(String name, String member, String value) {
    WATCHED.add(new Setting(name, member, value));
  }

  static void compare(Object one, Object other, int number) {
    Site site = WATCHED.isEmpty() ? null : SITES.get(number);
    if (site == null || !(site.constant().equals(one) || site.constant().equals(other))) {
      return;
    }
    List<Setting> named =
        WATCHED.stream().filter(each -> each.member().equals(site.operand())).toList();
    suggest(named.isEmpty() ? withValue(site.constant().equals(other) ? one : other) : named,
        site.constants());
  }

  static void select(Object text, int number) {
    if (!WATCHED.isEmpty()) {
      suggest(withValue(text), Comparisons.LABELS.get(number));
    }
  }

  static void lookUp(Object container, Object key) {
    List<Setting> settings = withValue(key);
    Collection<String> items = settings.isEmpty() ? null : Comparisons.stringsIn(container);
    if (items != null && items.contains(key)) {
      suggest(settings, items.stream().filter(item -> !Comparisons.isFromRecord(item)).toList());
    }
  }

  static void lookUpConstant(Class<?> type, Object name) {
    List<Setting> settings = withValue(name);
    if (!settings.isEmpty() && type.isEnum()) {
      suggest(settings,
          Arrays.stream(type.getEnumConstants()).map(each -> ((Enum<?>) each).name()).toList());
    }
  }

  /** Too many texts are empty for such a value to tell. */
  private static List<Setting> withValue(Object value) {
    if (WATCHED.isEmpty() || !(value instanceof String text) || text.isEmpty()) {
      return List.of();
    }
    return WATCHED.stream().filter(each -> text.equalsIgnoreCase(each.value())).toList();
  }

  private static void suggest(List<Setting> settings, List<String> texts) {
    for (Setting setting : settings) {
      for (String text : texts) {
        if (!text.isBlank() && text.length() <= LONGEST && Settings.isPlain(text)
            && !text.equalsIgnoreCase(setting.value())) {
          Feedback.write(
              Json.MAPPER.createObjectNode().put("setting", setting.name()).put("text", text));
        }
      }
    }
  }
}
