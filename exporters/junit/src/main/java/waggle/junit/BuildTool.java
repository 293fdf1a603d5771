package waggle.junit;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Writes the shell command that runs one test again, from the root folder of its build. */
final class BuildTool {
  private static final Pattern FAILSAFE_CLASS = Pattern.compile("IT.*|.*IT|.*ITCase");
  private static final Pattern GRADLE_TASK = Pattern.compile("/tmp/([^/]+)/work$");

  private final Path module = Path.of(System.getProperty("basedir", "")).toAbsolutePath();
  private final String testClass;
  private final String testMethod;

  /** The class has no package, and may be {@code *}. The method is null if it is not known. */
  BuildTool(String testClass, String testMethod) {
    this.testClass = testClass;
    this.testMethod = testMethod;
  }

  /** The keys are the names of system properties. An IDE gets the tool of its project. */
  String command(Map<String, String> settings) {
    boolean isGradle = System.getProperty("org.gradle.test.worker") != null;
    if (!isGradle && has(module, "pom.xml")) {
      return maven(settings);
    }
    if (isGradle || has(module, "build.gradle", "build.gradle.kts")) {
      return gradle(settings);
    }
    return "this test" + (settings.isEmpty() ? "" : " with ")
        + String.join(" ", assignments(settings));
  }

  private String maven(Map<String, String> settings) {
    Path root = folders().filter(each -> has(each, "pom.xml")).reduce(module, (inner, out) -> out);
    boolean isFailsafe = FAILSAFE_CLASS.matcher(testClass).matches();
    List<String> words = new ArrayList<>();
    words.add(has(root, "mvnw") ? "./mvnw" : "mvn");
    words.add(isFailsafe ? "verify" : "test");
    settings.forEach((property, value) -> words.add("-D" + property + "=" + quoted(value)));
    if (testMethod != null) {
      words.add((isFailsafe ? "-Dit.test=" : "-Dtest=") + quoted(testClass + "#" + testMethod));
      if (!root.equals(module)) { // the other modules lack this test
        words.add("-D" + (isFailsafe ? "failsafe" : "surefire") + ".failIfNoSpecifiedTests=false");
      }
    }
    return String.join(" ", words);
  }

  /** Variables are no inputs of a task, so without --rerun Gradle would skip a test that passed. */
  private String gradle(Map<String, String> settings) {
    Path root = folders().filter(each -> has(each, "settings.gradle", "settings.gradle.kts"))
        .findFirst().orElse(module);
    List<String> words = assignments(settings);
    words.add(has(root, "gradlew") ? "./gradlew" : "gradle");
    if (!root.equals(module)) {
      words.addAll(List.of("-p", quoted(root.relativize(module).toString())));
    }
    words.addAll(List.of(gradleTask().orElse("test"), "--rerun"));
    if (testMethod != null) {
      words.addAll(List.of("--tests", quoted(testClass + "." + testMethod)));
    }
    return String.join(" ", words);
  }

  private static Optional<String> gradleTask() {
    Matcher task = GRADLE_TASK.matcher(System.getProperty("org.gradle.internal.worker.tmpdir", ""));
    return task.find() ? Optional.of(quoted(task.group(1))) : Optional.empty();
  }

  private static List<String> assignments(Map<String, String> settings) {
    List<String> words = new ArrayList<>();
    settings.forEach((property, value) ->
        words.add(Program.variableOf(property) + "=" + quoted(value)));
    return words;
  }

  /** The module's folder and all that contain it. */
  private Stream<Path> folders() {
    return Stream.iterate(module, Objects::nonNull, Path::getParent);
  }

  private static boolean has(Path folder, String... files) {
    return Stream.of(files).map(folder::resolve).anyMatch(Files::exists);
  }

  private static String quoted(String word) {
    if (word.matches("[\\w./,:=+-][\\w./,:=+#-]*")) {
      return word;
    }
    return word.matches("[^\"$`\\\\!]*") ? '"' + word + '"'
        : "'" + word.replace("'", "'\\''") + "'";
  }
}
