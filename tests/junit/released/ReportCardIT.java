package example;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;
import static org.junit.jupiter.api.Assumptions.abort;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import javax.xml.parsers.DocumentBuilderFactory;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import org.w3c.dom.Element;
import org.w3c.dom.NodeList;

/**
 * Runs Waggle's report card once, and reports each of its cases as a test. A case that Waggle could
 * not check is skipped.
 *
 * <p>{@code -Dwaggle=PATH} names the program if it is not on PATH. {@code -Dwaggle.options} adds
 * options, separated by spaces, such as {@code "--only kill,sink-down"} or {@code
 * --require-complete}.
 */
@SuppressWarnings("checkstyle:AbbreviationAsWordInName") // Failsafe looks for *IT
final class ReportCardIT {
  private static final String SCENARIO = "scenario.yaml";

  @TestFactory
  List<DynamicTest> card() throws Exception {
    final Path out = Files.createTempDirectory(Path.of("target"), "waggle-");
    final Path report = out.resolve("junit.xml");
    final int exitCode = runWaggle(out.resolve("card"), report);
    assertTrue(Files.exists(report), "waggle ended with exit code " + exitCode + "; see above");

    final NodeList cases =
        DocumentBuilderFactory.newInstance()
            .newDocumentBuilder()
            .parse(report.toFile())
            .getElementsByTagName("testcase");
    final List<DynamicTest> tests = new ArrayList<>();
    boolean anyFailed = false;
    for (int i = 0; i < cases.getLength(); i++) {
      final Element testCase = (Element) cases.item(i);
      anyFailed |= problemOf(testCase) != null;
      tests.add(DynamicTest.dynamicTest(nameOf(testCase), () -> check(testCase)));
    }
    if (exitCode != 0 && !anyFailed) {
      // For example, nothing was tested, or the card is incomplete with --require-complete.
      tests.add(DynamicTest.dynamicTest("exit code", () -> assertEquals(0, exitCode, "see above")));
    }
    return tests;
  }

  private static int runWaggle(final Path out, final Path report)
      throws IOException, InterruptedException {
    final List<String> command = new ArrayList<>();
    command.add(System.getProperty("waggle", "waggle"));
    command.addAll(List.of("plugin", "test", SCENARIO));
    command.addAll(List.of("--out", out.toString(), "--junit", report.toString()));
    final String options = System.getProperty("waggle.options", "").strip();
    if (!options.isEmpty()) {
      command.addAll(List.of(options.split("\\s+")));
    }
    final Process waggle = new ProcessBuilder(command).redirectErrorStream(true).start();
    try {
      waggle.inputReader().lines().forEach(System.out::println);
      return waggle.waitFor();
    } finally {
      waggle.destroy();
    }
  }

  private static void check(final Element testCase) {
    final Element problem = problemOf(testCase);
    final Element skipped = child(testCase, "skipped");
    if (problem != null) {
      fail(nameOf(testCase) + ": " + problem.getTextContent());
    } else if (skipped != null) {
      abort(skipped.getAttribute("message"));
    }
  }

  private static String nameOf(final Element testCase) {
    return testCase.getAttribute("classname");
  }

  private static Element problemOf(final Element testCase) {
    final Element failure = child(testCase, "failure");
    return failure != null ? failure : child(testCase, "error");
  }

  private static Element child(final Element parent, final String tag) {
    return (Element) parent.getElementsByTagName(tag).item(0);
  }
}
