package waggle.junit;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.junit.jupiter.api.DynamicContainer;
import org.junit.jupiter.api.DynamicNode;
import org.junit.jupiter.api.DynamicTest;

/** Describes an exporter and its sink to {@code waggle plugin test}. */
public final class Card {
  private static final String DATABASE_VARIABLE = "WAGGLE_DATABASE";

  private final TestProject project;
  private final List<String> options;
  private final Map<String, Object> args = new LinkedHashMap<>();
  private final Map<String, String> environment = new LinkedHashMap<>();
  private boolean isWhole = Boolean.parseBoolean(Program.setting("waggle.whole"));

  Card(TestProject project, List<String> target) {
    this.project = project;
    options = new ArrayList<>(target);
  }

  /** One of the exporter's args: a string, a number, a boolean, a list or a map. */
  public Card arg(String name, Object value) {
    args.put(name, value);
    return this;
  }

  /** Several of the exporter's args. */
  public Card args(Map<String, ?> values) {
    args.putAll(values);
    return this;
  }

  /** The server to which the exporter writes. A JDBC URL works too. */
  public Card database(String url) {
    // Other users of the machine could read a password on the command line.
    environment.put(DATABASE_VARIABLE, Objects.requireNonNull(url, "the database URL is null"));
    return options("--database", "${env." + DATABASE_VARIABLE + "}");
  }

  /** The same from the three values that a container of Testcontainers gives. */
  public Card database(String url, String user, String password) {
    String login = encoded(user) + ":" + encoded(password) + "@";
    return database(url.replaceFirst("://", "://" + login));
  }

  /** Further options of {@code waggle plugin test}, with each word as an argument. */
  public Card options(String... words) {
    options.addAll(List.of(words));
    return this;
  }

  /** Runs all cases, not only those of {@code --quick}. */
  public Card whole() {
    isWhole = true;
    return this;
  }

  /** The tests for a {@code @TestFactory}. Each appears as soon as its case has finished. */
  public DynamicNode tests() {
    var tests = new CaseTests(project, this::start);
    Stream<DynamicTest> stream = StreamSupport
        .stream(Spliterators.spliteratorUnknownSize(tests, Spliterator.ORDERED), false)
        .onClose(tests::close);
    // Maven names a dynamic test by its number unless its source is a file. It then takes the
    // container's name for that of the class.
    return DynamicContainer.dynamicContainer(project.testClassName(), project.htmlCard(), stream);
  }

  private CardProcess start(List<String> selection) {
    List<String> words = new ArrayList<>(options);
    String given = Program.setting("waggle.options").strip();
    words.addAll(given.isEmpty() ? List.of() : List.of(given.split("\\s+")));
    words.addAll(selection);
    if (!isWhole && !words.contains("--only") && !words.contains("--exhaustive")) {
      words.add("--quick");
    }
    if (!args.isEmpty()) {
      words.addAll(List.of("--args", YamlText.of(args)));
    }
    if (!words.contains("--zeebe-version")) {
      words.addAll(List.of("--zeebe-version", project.zeebeVersion()));
    }
    words.addAll(List.of("--class-path", project.classPath()));
    words.addAll(List.of("--out", project.outputFolder().toString()));
    return new CardProcess(words, environment);
  }

  private static String encoded(String text) {
    return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
  }
}
