package waggle.junit;

import java.lang.StackWalker.StackFrame;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.TestFactory;

/**
 * Runs Waggle's report card on an exporter, with one JUnit test for each of its cases.
 *
 * <pre>{@code
 * @TestFactory
 * DynamicNode card() {
 *   return Waggle.card(MyExporter.class)
 *       .database("postgresql")
 *       .arg("url", "${sink.jdbcUrl}?socketTimeout=60")
 *       .tests();
 * }
 * }</pre>
 */
public final class Waggle {
  private Waggle() {}

  /** The card of an exporter on the test class path. */
  public static Card card(Class<?> exporter) {
    return new Card(new TestProject(caller(), exporter), List.of("--class", exporter.getName()));
  }

  /** The card of a scenario's Java exporter, which is loaded from the test class path. */
  public static Card card(Path scenario) {
    String path = scenario.toAbsolutePath().toString();
    return new Card(new TestProject(caller(), null), List.of(path));
  }

  /** The test's method, also if it calls a helper that several tests share. */
  private static StackFrame caller() {
    List<StackFrame> frames = StackWalker.getInstance(StackWalker.Option.RETAIN_CLASS_REFERENCE)
        .walk(all -> all.filter(each -> each.getDeclaringClass() != Waggle.class).toList());
    return frames.stream()
        .takeWhile(each -> !each.getClassName().startsWith("org.junit."))
        .filter(Waggle::isTestFactory).findFirst().orElse(frames.get(0));
  }

  static boolean isTestFactory(StackFrame frame) {
    return Stream.of(frame.getDeclaringClass().getDeclaredMethods()).anyMatch(method ->
        method.getName().equals(frame.getMethodName())
            && method.isAnnotationPresent(TestFactory.class));
  }
}
