package waggle.junit;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.junit.jupiter.api.DynamicContainer;
import org.junit.jupiter.api.DynamicNode;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.function.ThrowingConsumer;
import org.opentest4j.TestAbortedException;

/** Describes an exporter and its sink to Waggle. */
public final class Card {
  private static final String DATABASE_VARIABLE = "WAGGLE_DATABASE";
  private static final String APPROVE = "plugin approve";
  private static final String ARGS_VARIABLE = "WAGGLE_ARGS";
  private static final String PREVIOUS_VARIABLE = "WAGGLE_PREVIOUS_ARGS";
  private static final Pattern MAY_HAVE_SECRET =
      Pattern.compile("(?is)://.*:.+@|[?&][^=&]*(pass|pwd|secret|token|key|auth)[^=&]*=[^&]");

  private final TestProject project;
  private final NextCommands nextCommands;
  private final List<String> options;
  private final Map<String, Object> args = new LinkedHashMap<>();
  private final Map<String, Object> previousArgs = new LinkedHashMap<>();
  private final List<ThrowingConsumer<Run>> checks = new ArrayList<>();
  private final List<String> ofChecks = new ArrayList<>(); // options that `approve` lacks
  private final List<String> upgrade = new ArrayList<>();
  private final List<String> history = new ArrayList<>();
  private String database;
  private Sink sink;
  private boolean isSmoke = Boolean.parseBoolean(Program.setting("waggle.smoke"));
  private boolean isWhole = Boolean.parseBoolean(Program.setting("waggle.whole"));

  Card(TestProject project, List<String> target) {
    this.project = project;
    nextCommands = new NextCommands(project.buildTool());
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

  /** Also tries these values of an argument. A name with dots is that of a nested one. */
  public Card vary(String name, Object... values) {
    String list = YamlText.of(values);
    return add(ofChecks, "--vary", name + "=" + list.substring(1, list.length() - 1));
  }

  /** Also varies the switches, enumerations, lists and compared strings of its configuration. */
  public Card varySettings() {
    return add(ofChecks, "--vary-settings");
  }

  /**
   * The server to which the exporter writes. For "postgresql", "redis", "mysql", "mariadb" or
   * "mongodb", Waggle starts a private one. A URL, also for JDBC, names your own. With "sqlite",
   * each run has a file instead.
   */
  public Card database(String url) {
    database = Objects.requireNonNull(url, "the database URL is null");
    return this;
  }

  /**
   * Your own server, from the three values that Testcontainers gives. They replace a login
   * in the URL. Null stands for no user, or no password.
   */
  public Card database(String url, String user, String password) {
    // Waggle uses the last of the URL's logins.
    String login = "user=" + encoded(user) + "&password=" + encoded(password);
    Objects.requireNonNull(url, "the database URL is null");
    return database(url + (url.contains("?") ? "&" : "?") + login);
  }

  /** A file of SQL, a dump or a folder of Flyway's migrations that prepares a private database. */
  public Card schema(Path file) {
    return options("--schema", file.toAbsolutePath().toString());
  }

  /** Any other server to which the exporter writes. */
  public Card sink(Sink sink) {
    this.sink = Objects.requireNonNull(sink, "the sink is null");
    return this;
  }

  /** Allows connections to a further server, such as {@code "localhost:8081"}. */
  public Card connectsTo(String address) {
    return options("--connects-to", address);
  }

  /** Allows changes to an existing file, or to those in a folder. */
  public Card writesTo(Path path) {
    return options("--writes-to", path.toAbsolutePath().toString());
  }

  /**
   * Adds assertions for every run whose sink should be complete. An {@link AssertionError} is a
   * finding; any other exception is an error of the test.
   */
  public Card check(ThrowingConsumer<Run> assertions) {
    checks.add(assertions);
    return this;
  }

  /**
   * Declares a table as {@code archive}, {@code projection}, {@code dead-letters} or {@code
   * housekeeping}, if the summary shows another role.
   */
  public Card role(String table, String role) {
    return options("--role", table + "=" + role);
  }

  /** Declares that the order of records in the sink's streams, lists and topics does not matter. */
  public Card anyOrder() {
    return options("--order", "any");
  }

  /** Requires that order after faults too, and one partition of a topic for each instance. */
  public Card strictOrder() {
    return options("--order", "strict");
  }

  /** Uses the processes of a BPMN file, or the workload of a scenario, as the load. */
  public Card workload(Path file) {
    return options("--workload", file.toAbsolutePath().toString());
  }

  /** Real journals or dumps, for the case {@code history} or for the state to approve. */
  public Card history(Path... paths) {
    history.addAll(forEach("--history", paths));
    return this;
  }

  /** Adds the case {@code upgrade}, which starts with this JAR of the previous release. */
  public Card previous(Path jar) {
    return add(upgrade, "--previous", jar.toAbsolutePath().toString());
  }

  /** Adds that case too: before the upgrade, this argument has another value. */
  public Card previousArg(String name, Object value) {
    previousArgs.put(name, value);
    return add(upgrade, "--previous-args", reference(PREVIOUS_VARIABLE));
  }

  /** Accepts a failure such as {@code "kill sink-state"}. Its test is skipped with the reason. */
  public Card knownFailure(String failure, String reason) {
    return add(ofChecks, "--known-failure", failure + " because " + reason);
  }

  /** Makes the test {@code summary}, or a search, fail if there is a warning. */
  public Card failOnWarning() {
    return add(ofChecks, "--fail-on-warning");
  }

  /** Further options of {@code waggle test}, with each word as an argument. */
  public Card options(String... words) {
    return add(options, words);
  }

  private Card add(List<String> list, String... words) {
    list.addAll(List.of(words));
    return this;
  }

  /** Runs only the first pass, as {@code --smoke} does, unless the whole card is requested. */
  public Card smoke() {
    isSmoke = true;
    return this;
  }

  /** Runs all cases, not only those of {@code --quick}. */
  public Card whole() {
    isWhole = true;
    return this;
  }

  /** The tests for a {@code @TestFactory}. Each appears once all cases up to it are decided. */
  public DynamicNode tests() {
    return cases(joined(upgrade, history));
  }

  /** A test for each of these scenarios or BPMN files, or for each scenario in a folder. */
  public DynamicNode scenarios(Path... paths) {
    if (paths.length == 0) {
      throw new IllegalArgumentException("Name at least one scenario");
    }
    return cases(forEach("--scenario", paths));
  }

  /** Replays the saved findings. With {@code -Dwaggle.fuzz=5m}, it searches for a new one. */
  public DynamicNode fuzz() {
    return fuzz(project.resourceFolder(), project.sharedResourceFolder());
  }

  /** The same with another folder than the test's own below src/test/resources/waggle. */
  public DynamicNode fuzz(Path findings) {
    return fuzz(findings, findings);
  }

  private DynamicNode fuzz(Path findings, Path shared) {
    String time = Program.setting("waggle.fuzz");
    if (!time.isEmpty() && !time.equals("false")) {
      List<String> words = joined(ofChecks, forEach("--save", findings));
      words.addAll(time.equals("true") ? List.of() : List.of("--time-budget", time));
      return single("fuzz", folder -> CardProcess.fuzz(command("fuzz", folder, words, List.of())));
    }
    Path[] saved =
        Stream.of(findings, shared).distinct().filter(Card::hasFinding).toArray(Path[]::new);
    return saved.length > 0 ? scenarios(saved) : single("fuzz", folder -> {
      throw CaseResult.withoutStack(new TestAbortedException("not tested: " + findings
          + " has no finding; to search for one, run `" + nextCommands.fuzz("1m") + "`"));
    });
  }

  private static boolean hasFinding(Path findings) {
    String[] saved = findings.toFile().list((folder, name) -> name.matches(".*\\.ya?ml"));
    return saved != null && saved.length > 0;
  }

  /** Compares the sink with its approved state, which {@code -Dwaggle.approve=true} writes. */
  public DynamicNode approvedState() {
    if (approves() && project.lacksRunningClass()) {
      throw new IllegalStateException("JUnit has not told Waggle which subclass runs this test, so"
          + " their states would replace each other; use approvedState(Path)");
    }
    Path own = project.resourceFolder();
    Path shared = project.sharedResourceFolder();
    if (Files.exists(own) || !Files.isDirectory(shared)) {
      return approvedState(own);
    }
    return approvedState(approves() ? copyOf(shared, own) : shared);
  }

  /** The same with another folder than the test's own below src/test/resources/waggle. */
  public DynamicNode approvedState(Path approved) {
    List<String> words = forEach("--approved", approved);
    if (!approves()) {
      return cases(joined(words, List.of("--only", "approved-state")));
    }
    // The team may have redacted the records that it has.
    boolean hasRecords = Files.exists(approved.resolve("records.ndjson"));
    List<String> all = hasRecords ? words : joined(words, history);
    return single("approve", folder -> command(APPROVE, folder, all, List.of()).runAsTest());
  }

  private static boolean approves() {
    return Boolean.parseBoolean(Program.setting("waggle.approve"));
  }

  /** A new approval keeps the records of the earlier one. */
  private static Path copyOf(Path folder, Path copy) {
    try (Stream<Path> files = Files.walk(folder)) {
      for (Path file : files.toList()) {
        Files.copy(file, copy.resolve(folder.relativize(file)));
      }
      return copy;
    } catch (IOException failure) {
      throw new UncheckedIOException("Cannot copy " + folder + " to " + copy, failure);
    }
  }

  private DynamicNode cases(List<String> words) {
    var folder = OutputFolder.claim(project.outputFolder());
    var tests = new CaseTests(folder, selection ->
        new CardProcess(command("test", folder.path(), joined(ofChecks, words), selection)));
    return container(folder, StreamSupport
        .stream(Spliterators.spliteratorUnknownSize(tests, Spliterator.ORDERED), false)
        .onClose(tests::close));
  }

  private DynamicNode single(String name, Consumer<Path> test) {
    var folder = OutputFolder.claim(project.outputFolder());
    return container(folder, Stream.of(
        DynamicTest.dynamicTest(name, folder.htmlCard(), () -> test.accept(folder.path()))));
  }

  private DynamicNode container(OutputFolder folder, Stream<DynamicTest> tests) {
    // Maven names a dynamic test by its number unless its source is a file. It then takes the
    // container's name for that of the class.
    String name = project.testClassName() + folder.suffix();
    return DynamicContainer.dynamicContainer(name, folder.htmlCard(), tests);
  }

  /** Waggle tries other arguments beside any selection, but a test reports only its own cases. */
  private static List<String> withoutUnselectedVariation(List<String> words, List<String> own) {
    int only = own.lastIndexOf("--only");
    boolean isUnselected = only >= 0 && !lacks(words, "vary|vary-settings")
        && !List.of(own.get(only + 1).split(",")).contains("arguments");
    return isUnselected ? List.of("--skip", "arguments") : List.of();
  }

  private Command command(String verb, Path folder, List<String> more, List<String> selection) {
    List<String> words = joined(List.of(verb.split(" ")), options);
    words.addAll(Program.options());
    words.addAll(joined(more, selection));
    words.addAll(withoutUnselectedVariation(words, joined(more, selection)));
    if (verb.equals("test") && !isWhole && !words.contains("--exhaustive")) {
      words.add(isSmoke ? "--smoke" : "--quick");
    }
    boolean hasFewCases = more.contains("--scenario") || more.contains("approved-state");
    if (hasFewCases && lacks(words, "code-coverage|own-code|require-handlers")) {
      words.add("--no-code-coverage");
    }
    if (verb.equals("fuzz") && lacks(words, "seed")) {
      String seed = Integer.toString(new Random().nextInt(1, Integer.MAX_VALUE));
      System.out.println("waggle: searching with --seed " + seed);
      words.addAll(List.of("--seed", seed));
    }
    if (lacks(words, "zeebe-version")) {
      project.zeebeVersion().ifPresent(
          version -> words.addAll(List.of("--default-zeebe-version", version)));
    }
    // Other users of the machine can read a command line, so passwords go into variables.
    Map<String, String> environment = new LinkedHashMap<>();
    if (!args.isEmpty()) {
      environment.put(ARGS_VARIABLE, YamlText.of(args));
      words.addAll(List.of("--args", reference(ARGS_VARIABLE)));
    }
    if (!previousArgs.isEmpty()) {
      Map<String, Object> all = new LinkedHashMap<>(args);
      all.putAll(previousArgs);
      environment.put(PREVIOUS_VARIABLE, YamlText.of(all));
    }
    if (database != null) {
      // Only if necessary, because the command that repeats a failure needs the variable too.
      boolean isPublic = !mayHaveSecret(database);
      environment.putAll(isPublic ? Map.of() : Map.of(DATABASE_VARIABLE, database));
      words.addAll(List.of("--database", isPublic ? database : reference(DATABASE_VARIABLE)));
    }
    words.addAll(List.of("--class-path", project.classPath(), "--out", folder.toString()));
    return new Command(words, environment,
        new Callbacks(verb.equals(APPROVE) ? List.of() : checks, sink), nextCommands);
  }

  static boolean mayHaveSecret(String url) {
    return MAY_HAVE_SECRET.matcher(url.replaceAll("\\$\\{env\\.[^}]*}", "")).find();
  }

  private static boolean lacks(List<String> words, String optionPattern) {
    return words.stream().noneMatch(word -> word.matches("--(" + optionPattern + ")(=.*)?"));
  }

  private static List<String> joined(List<String> first, List<String> second) {
    List<String> words = new ArrayList<>(first);
    words.addAll(second);
    return words;
  }

  private static List<String> forEach(String option, Path... paths) {
    return Stream.of(paths).flatMap(path -> Stream.of(option, path.toAbsolutePath().toString()))
        .toList();
  }

  private static String reference(String variable) {
    return "${env." + variable + "}";
  }

  private static String encoded(String text) {
    return text == null ? "" : URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
  }
}
