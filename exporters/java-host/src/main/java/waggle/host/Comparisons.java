package waggle.host;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Reports with what the exporter compares the texts of its records, and which names it looks up in
 * them. ComparisonRewriter inserts the calls. Texts are recognised by their value, so it does not
 * matter whether they came from a getter or from the record's JSON.
 */
public final class Comparisons {
  /** The labels of each switch on a string, by its site. */
  static final Map<Integer, List<String>> LABELS = new ConcurrentHashMap<>();

  private record Source(String field, String text) {}

  private static final int LONGEST = 200;
  private static final int MOST_ITEMS = 64;
  private static final int NUMBERS_OF_RECORD = 2000;
  private static final long LARGEST = 1L << 40; // above it are times and keys
  private static final String KEY = "key"; // the name of a variable or a header
  private static final String MEMBER = "member"; // a name inside a variable
  private static final String CONTENT = "content"; // the value of any of these
  private static final List<String> FIELDS = List.of("bpmnProcessId", "elementId", "tenantId",
      "type", "worker", "errorMessage", "errorCode", "messageName", "correlationKey", "name");
  private static final Map<String, Source> SOURCES = new ConcurrentHashMap<>();
  private static final Set<String> PROPERTIES = ConcurrentHashMap.newKeySet();
  private static final Set<Long> AMOUNTS = ConcurrentHashMap.newKeySet(); // in any CONTENT
  private static final Set<Integer> NUMBER_SITES = ConcurrentHashMap.newKeySet();

  private static volatile boolean isActive;
  private static int numbersLeft; // for this record, so that loops over bytes stay fast

  private Comparisons() {}

  static void forget() {
    isActive = false;
    SOURCES.clear();
    PROPERTIES.clear();
    AMOUNTS.clear();
    NUMBER_SITES.clear();
  }

  static void noteRecord(JsonNode record) {
    if (!Feedback.isWanted()) {
      return;
    }
    isActive = true;
    numbersLeft = NUMBERS_OF_RECORD;
    JsonNode value = record.path("value");
    record.fieldNames().forEachRemaining(PROPERTIES::add);
    value.fieldNames().forEachRemaining(PROPERTIES::add);
    if (record.path("valueType").asText().equals("VARIABLE")) {
      noteVariable(value.path("name").asText(), value.path("value").asText());
    }
    noteContent(KEY, value.path("variables"));
    noteContent(KEY, value.path("customHeaders"));
    FIELDS.forEach(field -> note(field, value.path(field).asText()));
  }

  private static void noteVariable(String name, String json) {
    note(KEY, name);
    note(CONTENT, json);
    try {
      noteContent(MEMBER, Json.MAPPER.readTree(json));
    } catch (JsonProcessingException expected) {
      // Then the exporter cannot look into it either.
    }
  }

  private static void noteContent(String kindOfNames, JsonNode value) {
    note(CONTENT, value.asText());
    if (value.asLong() > 1) {
      AMOUNTS.add(value.asLong());
    }
    value.fieldNames().forEachRemaining(name -> note(kindOfNames, name));
    value.forEach(inner -> noteContent(MEMBER, inner));
  }

  private static void note(String field, String text) {
    if (!text.isEmpty() && text.length() <= LONGEST && !SOURCES.containsKey(text)) {
      var source = new Source(field, text);
      SOURCES.put(text, source);
      SOURCES.putIfAbsent(text.toLowerCase(Locale.ROOT), source);
      SOURCES.putIfAbsent(text.toUpperCase(Locale.ROOT), source);
    }
  }

  static boolean isFromRecord(String text) {
    return sourceOf(text) != null;
  }

  private static Source sourceOf(Object value) {
    return isActive && value instanceof String text ? SOURCES.get(text) : null;
  }

  private static ObjectNode report(int site, String field) {
    return Json.MAPPER.createObjectNode().put("site", site).put("field", field);
  }

  private static void suggest(Source source, Object other, String part, int site) {
    if (source != null && other instanceof String text && !text.isEmpty()
        && text.length() <= LONGEST && !SOURCES.containsKey(text)) {
      Feedback.write(report(site, source.field()).put("value", text).put("seen", source.text())
          .put("part", part));
    }
  }

  /** Before equals and its relatives. `part` says where in `one` the other is expected. */
  public static void compare(Object one, Object other, String part, int site) {
    SettingTexts.compare(one, other, site);
    suggest(sourceOf(one), other, part, site);
    suggest(sourceOf(other), one, "all", site);
    if (one instanceof Number left && other instanceof Number right && isOfJdk(left)
        && isOfJdk(right) && isActive) {
      compareLongs(left.longValue(), right.longValue(), site);
    }
  }

  /** Before the hashCode with which a switch begins. */
  public static void select(Object text, int site) {
    SettingTexts.select(text, site);
    Source source = sourceOf(text);
    if (source != null) {
      LABELS.get(site).forEach(label -> suggest(source, label, "all", site));
    }
  }

  /** Before a look-up in a map or a collection. */
  public static void lookUp(Object container, Object key, String part, int site) {
    SettingTexts.lookUp(container, key);
    if (!isActive || !(key instanceof String name)) {
      return;
    }
    TreeSet<String> items = stringsIn(container);
    if (items != null && sourceOf(name) != null) {
      items.forEach(item -> suggest(sourceOf(name), item, part, site));
    } else if (items != null && container instanceof Map) {
      Source first = items.isEmpty() ? new Source(KEY, "") : sourceOf(items.first());
      if (first != null && (first.field().equals(KEY) || first.field().equals(MEMBER))) {
        suggest(first, name, part, site);
      }
    }
  }

  /** Before the call with which an enumeration's valueOf finds its constant. */
  public static void lookUpConstant(Object type, Object name, String part, int site) {
    SettingTexts.lookUpConstant((Class<?>) type, name);
  }

  /** Before a look-up in the tree of a JSON library. */
  public static void lookUpMember(Object tree, Object key, String part, int site) {
    if (isActive && key instanceof String name && !PROPERTIES.contains(name)) {
      suggest(new Source(MEMBER, ""), name, part, site);
    }
  }

  private static boolean isOfJdk(Object object) {
    return object != null && object.getClass().getClassLoader() == null;
  }

  /** Sorted, because some sets have another order in each JVM. Null if they are unknown. */
  static TreeSet<String> stringsIn(Object container) {
    if (!isOfJdk(container)) {
      return null; // iterating could have effects
    }
    try {
      Collection<?> all =
          container instanceof Map<?, ?> map ? map.keySet() : (Collection<?>) container;
      if (all.size() > MOST_ITEMS) {
        return null;
      }
      var strings = new TreeSet<String>();
      all.forEach(item -> strings.add((String) item));
      return strings;
    } catch (RuntimeException expected) {
      return null; // it holds other things, or another thread is changing it
    }
  }

  private static void noteNumber(String field, long number, int site) {
    if (number < LARGEST && number > -LARGEST && NUMBER_SITES.add(site)) {
      Feedback.write(report(site, field).put("value", number));
    }
  }

  /** Before a comparison of integers. */
  public static void compareInts(int one, int other, int site) {
    compareLongs(one, other, site);
  }

  /** Replaces LCMP. Unless one side comes from a record, the limit is taken to be the right. */
  public static int compareLongs(long one, long other, int site) {
    if (isActive && numbersLeft > 0) {
      numbersLeft--;
      if (AMOUNTS.contains(one) != AMOUNTS.contains(other)) {
        noteNumber("amount", AMOUNTS.contains(one) ? other : one, ~site);
      } else if (Math.abs(other) > 1) {
        noteNumber("number", other, site);
      }
    }
    return Long.compare(one, other);
  }

  /** Replaces DCMPL and DCMPG, which differ in their result for NaN. */
  public static int compareDoubles(double one, double other, int unordered, int site) {
    compareLongs((long) one, (long) other, site);
    return one < other ? -1 : one > other ? 1 : one == other ? 0 : unordered;
  }
}
