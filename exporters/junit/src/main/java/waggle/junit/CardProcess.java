package waggle.junit;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A running {@code waggle plugin test}, whose card is read while it is printed. */
final class CardProcess {
  private static final Pattern CASE =
      Pattern.compile("(passed|FAILED|ERROR|not tested|n/a) +([a-z0-9-]+)( .*)?");
  private static final int MESSAGES_KEPT = 10;
  private static final int EXIT_FAILED = 1;
  private static final int EXIT_NOTHING_TESTED = 4;

  private final Process process;
  private final BufferedReader card;
  private final CompletableFuture<Void> forwarding;
  private final List<String> lastMessages = new CopyOnWriteArrayList<>();
  private final List<String> ending = new ArrayList<>();

  CardProcess(List<String> arguments, Map<String, String> environment) {
    var builder = new ProcessBuilder(new ArrayList<>(List.of(Program.path(), "plugin", "test")));
    builder.command().addAll(arguments);
    builder.environment().putIfAbsent("WAGGLE_JAVA_HOME", System.getProperty("java.home"));
    builder.environment().putAll(environment);
    try {
      process = builder.start();
      process.getOutputStream().close();
    } catch (IOException failure) {
      throw new UncheckedIOException("Cannot start Waggle", failure);
    }
    card = process.inputReader(StandardCharsets.UTF_8);
    forwarding =
        CompletableFuture.runAsync(this::forwardMessages, Thread.ofPlatform().daemon()::start);
  }

  /** Waits for the next case. Empty at the end of the card. */
  Optional<CaseResult> next() {
    for (String line = readLine(); line != null; line = readLine()) {
      Matcher found = CASE.matcher(line);
      if (found.matches()) {
        return Optional.of(new CaseResult(found.group(1), found.group(2), line,
            found.group(3) == null ? readDetails() : List.of()));
      }
      ending.add(line);
    }
    process.onExit().join(); // so that `stop` cannot change the exit code
    return Optional.empty();
  }

  /**
   * Prints the end of the card, and fails unless Waggle has passed, or has failed for the reason
   * that a test reports.
   */
  synchronized void finish(boolean reportsFailure, boolean reportsSkip) {
    final int exitCode = process.onExit().join().exitValue();
    forwarding.join();
    ending.forEach(System.out::println);
    ending.clear();
    boolean isReported = exitCode == EXIT_FAILED ? reportsFailure
        : exitCode == EXIT_NOTHING_TESTED && reportsSkip;
    if (exitCode != 0 && !isReported) {
      String meaning = exitCode == EXIT_FAILED ? "The card has failed"
          : exitCode == EXIT_NOTHING_TESTED ? "No case was tested"
          : "Waggle could not run the card";
      throw CaseResult.withoutStack(new AssertionError(
          meaning + " (exit code " + exitCode + "):\n" + String.join("\n", lastMessages)));
    }
  }

  /** Waggle then removes the databases that it has created. */
  void stop() {
    process.toHandle().destroy();
    while (readLine() != null) {
      continue; // or it could block while it prints
    }
    process.onExit().join();
  }

  private List<String> readDetails() {
    List<String> details = new ArrayList<>();
    for (String line = readLine(); line != null; line = readLine()) {
      details.add(line);
      if (line.stripLeading().startsWith("repeat:")) {
        break;
      }
    }
    return details;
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
        lastMessages.removeFirst();
      }
    });
  }
}
