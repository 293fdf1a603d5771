package waggle.junit;

import java.util.List;
import org.opentest4j.TestAbortedException;

/** One case of the card. A failure can have details, with its summary as their first line. */
record CaseResult(String verdict, String name, String line, List<String> details) {
  boolean isFailure() {
    return verdict.equals("FAILED") || verdict.equals("ERROR");
  }

  boolean isSkipped() {
    return verdict.equals("not tested") || !applies();
  }

  boolean applies() {
    return !verdict.equals("n/a");
  }

  /** Ends the current test with this result. */
  void report() {
    System.out.println(line);
    String remark = line.substring(line.indexOf(name, verdict.length()) + name.length()).strip();
    if (isSkipped()) {
      throw withoutStack(new TestAbortedException(verdict + ": " + remark));
    }
    if (isFailure() && details.isEmpty()) {
      throw withoutStack(new AssertionError(remark));
    }
    if (isFailure()) {
      // Build tools repeat the message in their summary, but print the cause only once.
      String rest = String.join("\n", details.subList(1, details.size()));
      throw withoutStack(
          new AssertionError(details.getFirst().strip(), withoutStack(new Details("\n" + rest))));
    }
  }

  /** It would only show this library. */
  static <T extends Throwable> T withoutStack(T failure) {
    failure.setStackTrace(new StackTraceElement[0]);
    return failure;
  }

  private static final class Details extends Exception {
    private static final long serialVersionUID = 1;

    Details(String text) {
      super(text);
    }
  }
}
