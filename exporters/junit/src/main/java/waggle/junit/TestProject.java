package waggle.junit;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.StackWalker.StackFrame;
import java.lang.reflect.Modifier;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** What the JVM of the test tells about the user's project. */
final class TestProject {
  private static final String API_PROPERTIES =
      "META-INF/maven/io.camunda/zeebe-exporter-api/pom.properties";
  private static final Set<String> BUILD_FOLDERS = Set.of("target", "build", "out");

  private final Class<?> declaringClass;
  private final Class<?> testClass; // a subclass of that one, if the test is inherited
  private final String testMethod;
  private final boolean isTestFactory;
  private final Class<?> exporter;

  /** The exporter is null if a scenario names it. */
  TestProject(StackFrame test, Class<?> exporter) {
    declaringClass = test.getDeclaringClass();
    testClass = RunningTest.Current.classOf(test).orElse(declaringClass);
    testMethod = test.getMethodName();
    isTestFactory = Waggle.isTestFactory(test);
    this.exporter = exporter;
  }

  /** The class is abstract only if JUnit has not reported the subclass that runs the test. */
  BuildTool buildTool() {
    String name = Modifier.isAbstract(testClass.getModifiers()) ? "*"
        : testClass.getName().replaceFirst(".*\\.", "");
    return new BuildTool(name, isTestFactory ? testMethod : null);
  }

  String testClassName() {
    return testClass.getName();
  }

  /** The packaged JAR alone, as in a broker, if {@code waggle.jar} names it. */
  String classPath() {
    return jar().isEmpty() ? classPathOfTest() : Path.of(jar()).toAbsolutePath().toString();
  }

  static String jar() {
    return Program.setting("waggle.jar");
  }

  /** A launcher may load the tests and the exporter from outside the JVM's own class path. */
  private String classPathOfTest() {
    String modules = System.getProperty("jdk.module.path", "");
    String entries = modules + File.pathSeparator + System.getProperty("java.class.path");
    return Stream.concat(
            Stream.of(entries.split(File.pathSeparator)).filter(entry -> !entry.isEmpty())
                .map(entry -> Path.of(entry).toAbsolutePath().normalize()),
            Stream.of(testClass, declaringClass, exporter).filter(Objects::nonNull)
                .map(TestProject::locationOf))
        .filter(entry -> Files.isDirectory(entry) || entry.toString().endsWith(".jar"))
        .filter(Files::exists)
        .distinct().map(Path::toString).collect(Collectors.joining(":"));
  }

  /** That of the exporter API. A scenario needs none, because it can name the version itself. */
  Optional<String> zeebeVersion() {
    var properties = new Properties();
    try (InputStream in = testClass.getClassLoader().getResourceAsStream(API_PROPERTIES)) {
      if (in != null) {
        properties.load(in);
      }
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
    Matcher version = Pattern.compile("\\d+\\.\\d+").matcher(properties.getProperty("version", ""));
    if (version.lookingAt()) {
      return Optional.of(version.group());
    }
    if (exporter != null) {
      throw new IllegalStateException("The test class path has no zeebe-exporter-api JAR. Add it,"
          + " or name the version: .options(\"--zeebe-version\", \"8.8\")");
    }
    return Optional.empty();
  }

  /** For example target/waggle/example.ReportCardTest.card. */
  Path outputFolder() {
    Path build = locationOf(testClass);
    while (build.getNameCount() > 0 && !BUILD_FOLDERS.contains(build.getFileName().toString())) {
      build = build.getParent();
    }
    Path folder = build.getNameCount() > 0 ? build.resolve("waggle") : Path.of("waggle-out");
    return folder.resolve(testClass.getName() + "." + testMethod + (jar().isEmpty() ? "" : "-jar"));
  }

  /** Whether the test is inherited, but RunningTest was not loaded to name the subclass. */
  boolean lacksRunningClass() {
    return Modifier.isAbstract(testClass.getModifiers());
  }

  /** For files that the team commits. Build tools run tests in the folder of their module. */
  Path resourceFolder() {
    return resourceFolderOf(testClass);
  }

  /** Where 0.5.0 kept those files for all classes that inherit the test. */
  Path sharedResourceFolder() {
    return resourceFolderOf(declaringClass);
  }

  private Path resourceFolderOf(Class<?> type) {
    return Path.of("src/test/resources/waggle", type.getName() + "." + testMethod);
  }

  private static Path locationOf(Class<?> type) {
    try {
      return Path.of(type.getProtectionDomain().getCodeSource().getLocation().toURI()).normalize();
    } catch (URISyntaxException failure) {
      throw new IllegalStateException("Cannot tell where " + type + " was loaded from", failure);
    }
  }
}
