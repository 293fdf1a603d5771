package waggle.junit;

import org.opentest4j.TestAbortedException;

/** One case of the card. */
record CaseResult(CardEvent event) {
  String name() {
    return event.get("name");
  }

  boolean isFailure() {
    return !isSkipped() && !event.get("verdict").equals("passed");
  }

  boolean isSkipped() {
    return event.get("verdict").equals("skipped");
  }

  boolean applies() {
    return !event.get("applies").equals("false");
  }

  /** With a failure's details, because Maven shows exceptions only after the whole card. */
  void print() {
    System.out.print(event.get("text"));
    System.out.flush();
  }

  /** Ends the current test with this result. */
  void report() {
    print();
    if (isSkipped()) {
      String remedy = event.get("option").isEmpty() ? "" : "; use " + event.get("option");
      throw withoutStack(new TestAbortedException(
          (applies() ? "not tested: " : "n/a: ") + event.get("happened") + remedy));
    }
    if (isFailure()) {
      // Build tools repeat the message in their summary, but print the cause only once.
      String message = event.fields().getOrDefault("headline", event.get("happened"));
      throw withoutStack(
          new AssertionError(message, withoutStack(new Details("\n" + event.get("text")))));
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
