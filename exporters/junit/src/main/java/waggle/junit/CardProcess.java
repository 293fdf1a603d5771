package waggle.junit;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;

/** A running {@code waggle test} or {@code fuzz}, whose output is read as it is printed. */
final class CardProcess {
  private static final int MESSAGES_KEPT = 10;
  static final int EXIT_FAILED = 1;
  private static final int EXIT_INCOMPLETE = 4;

  private final Process process;
  private final Command command;
  private final BufferedReader card;
  private final CompletableFuture<Void> forwarding;
  private final List<String> lastMessages = new CopyOnWriteArrayList<>();
  private final Map<String, String> firstCaseOfError = new HashMap<>();
  private volatile CardEvent summary = new CardEvent(Map.of());
  private boolean isFinished;
  private volatile String uncheckedSink; // the reason, or null

  CardProcess(Command command) {
    this.command = command;
    process = command.start(false, "--format", "ndjson");
    card = process.inputReader(StandardCharsets.UTF_8);
    forwarding = CompletableFuture.runAsync(this::forwardMessages, task -> {
      var thread = new Thread(task);
      thread.setDaemon(true);
      thread.start();
    });
  }

  /** Waits for the next case. Empty at the end of the card. */
  Optional<CaseResult> next() {
    for (String line = readLine(); line != null; line = readLine()) {
      var event = CardEvent.parse(line);
      switch (event.get("type")) {
        case "case" -> {
          return Optional.of(new CaseResult(event, command, sameCauseAs(event)));
        }
        case "summary" -> summary = event;
        case "unchecked_sink" -> {
          uncheckedSink = event.get("reason");
          System.out.print(command.isVerbose() ? event.get("text") : "");
        }
        default -> System.out.print(event.get("text"));
      }
    }
    process.onExit().join(); // so that `stop` cannot change the exit code
    return Optional.empty();
  }

  private String sameCauseAs(CardEvent event) {
    if (!event.get("verdict").equals("error")) {
      return event.get("same_cause_as");
    }
    String first = firstCaseOfError.putIfAbsent(event.get("happened"), event.get("name"));
    return first == null ? "" : first;
  }

  /** Runs a search as the current test, which fails with the finding. */
  static void fuzz(Command command) {
    var search = new CardProcess(command);
    try {
      search.next(); // a search has no cases
    } finally {
      search.stop();
    }
    int exitCode = search.printSummary();
    if (exitCode == EXIT_FAILED && search.hasSummary()) {
      throw CaseResult.withoutStack(new AssertionError(search.summary.get("headline") + "."));
    }
    if (exitCode != 0) {
      throw CaseResult.withoutStack(new IllegalStateException(
          search.explain("Waggle could not complete the search", exitCode, true)));
    }
    command.callbacks().requireComplete();
  }

  /**
   * Prints the end of the card, and fails unless Waggle has passed, or has failed for the reason
   * that a test reports, or has had only a case that does not apply.
   */
  synchronized void finish(boolean reportsFailure, boolean isInapplicable) {
    final int exitCode = printSummary();
    if (exitCode == EXIT_INCOMPLETE && uncheckedSink != null) {
      throw CaseResult.withoutStack(new IllegalStateException(
          "The sink was not checked (exit code " + exitCode + "): " + uncheckedSink));
    }
    boolean isReported = exitCode == EXIT_FAILED ? reportsFailure
        : exitCode == EXIT_INCOMPLETE && isInapplicable;
    if (exitCode != 0 && !isReported) {
      String meaning = exitCode == EXIT_FAILED ? "The card has failed"
          : exitCode == EXIT_INCOMPLETE ? "The card is incomplete"
          : "Waggle could not run the card";
      boolean isVerdict = exitCode == EXIT_FAILED || exitCode == EXIT_INCOMPLETE;
      String text = explain(meaning, exitCode, isVerdict || lastMessages.isEmpty());
      if (exitCode == EXIT_INCOMPLETE
          || exitCode != EXIT_FAILED && command.callbacks().haveThrown()) {
        throw CaseResult.withoutStack(new IllegalStateException(text));
      }
      throw CaseResult.withoutStack(new AssertionError(text));
    }
    command.callbacks().requireComplete();
  }

  /** Returns the exit code. */
  private int printSummary() {
    final int exitCode = process.onExit().join().exitValue();
    forwarding.join();
    System.out.print(isFinished ? "" : summary.get("text"));
    isFinished = true;
    return exitCode;
  }

  private boolean hasSummary() {
    return !summary.get("headline").isEmpty();
  }

  private String explain(String meaning, int exitCode, boolean prefersHeadline) {
    String reason = prefersHeadline && hasSummary() ? " " + summary.get("headline")
        : "\n" + String.join("\n", lastMessages);
    return meaning + " (exit code " + exitCode + "):" + reason;
  }

  /** Waggle then removes the databases that it has created. */
  void stop() {
    process.toHandle().destroy();
    while (readLine() != null) {
      continue; // or it could block while it prints
    }
    process.onExit().join();
  }

  private String readLine() {
    try {
      return card.readLine();
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }

  private void forwardMessages() {
    process.errorReader(StandardCharsets.UTF_8).lines().forEach(line -> {
      System.err.println(line);
      lastMessages.add(line);
      if (lastMessages.size() > MESSAGES_KEPT) {
        lastMessages.remove(0);
      }
    });
  }
}
