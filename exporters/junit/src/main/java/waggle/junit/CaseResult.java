package waggle.junit;

import org.opentest4j.TestAbortedException;

/** One case of the card. {@code sameCauseAs} names an earlier case, or is empty. */
record CaseResult(CardEvent event, Command command, String sameCauseAs) {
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

  /** The details, if they are wanted. Otherwise only the summary describes the cases. */
  void print() {
    if (command.isVerbose()) {
      System.out.print(details());
      System.out.flush();
    }
  }

  /** For a failure whose card was stopped before its summary. */
  void printFinding() {
    if (!command.isVerbose()) {
      System.out.print(event.get("story"));
    }
  }

  /** Ends the current test with this result. Build tools repeat the message, so it is short. */
  void report() {
    print();
    if (isSkipped()) {
      String remedy = event.get("option").isEmpty() ? "" : "; use " + event.get("option");
      boolean isKnown = !event.get("known_failure").isEmpty();
      String kind = isKnown ? "" : applies() ? "not tested: " : "n/a: ";
      throw withoutStack(new TestAbortedException(kind + event.get("happened") + remedy));
    }
    String message = sameCauseAs.isEmpty()
        ? event.get(event.fields().containsKey("headline") ? "headline" : "happened")
        : "Same cause as " + sameCauseAs + ".";
    if (event.get("verdict").equals("error")) {
      throw withoutStack(new IllegalStateException(message));
    }
    if (isFailure()) {
      throw withoutStack(new AssertionError(message));
    }
  }

  private String details() {
    String repeat = event.get("repeat");
    if (command.callbacks().isEmpty() || repeat.isEmpty()) {
      return event.get("text");
    }
    return event.get("text").replace(repeat, command.next().withOptions("--only " + name())
        + ", because only the test has the callbacks for: " + repeat);
  }

  /** It would only show this library. */
  static <T extends Throwable> T withoutStack(T failure) {
    failure.setStackTrace(new StackTraceElement[0]);
    return failure;
  }
}
