package waggle.junit;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** One use of {@code waggle}. The words begin with the command. */
record Command(
    List<String> words, Map<String, String> environment, Callbacks callbacks, NextCommands next) {
  boolean isVerbose() {
    return !Program.setting("waggle.verbose").matches("|0|false")
        || words.contains("--verbose") || words.contains("-v");
  }

  Process start(boolean mergesErrors, String... more) {
    var builder = new ProcessBuilder(new ArrayList<>(List.of(Program.path())));
    builder.command().addAll(words);
    builder.command().addAll(List.of(more));
    builder.environment().putIfAbsent("WAGGLE_JAVA_HOME", System.getProperty("java.home"));
    builder.environment().put("WAGGLE_VERBOSE", isVerbose() ? "1" : "0");
    builder.environment().putAll(next.variables(words.get(0).equals("test")));
    builder.environment().putAll(environment);
    try {
      Process process = callbacks.start(builder.redirectErrorStream(mergesErrors));
      process.getOutputStream().close();
      return process;
    } catch (IOException failure) {
      throw new UncheckedIOException("Cannot start Waggle", failure);
    }
  }

  /** Prints its output, and fails the current test unless it succeeds. */
  void runAsTest() {
    Process process = start(true);
    try {
      String lastLine = process.inputReader(StandardCharsets.UTF_8).lines()
          .peek(System.out::println).reduce("", (earlier, later) -> later);
      int exitCode = process.onExit().join().exitValue();
      if (exitCode != 0) {
        String name = String.join(" ", words.subList(0, words.get(0).equals("plugin") ? 2 : 1));
        String message = "%s failed (exit code %d): %s".formatted(name, exitCode, lastLine);
        if (exitCode == CardProcess.EXIT_FAILED) {
          throw CaseResult.withoutStack(new AssertionError(message));
        }
        throw CaseResult.withoutStack(new IllegalStateException(message));
      }
      callbacks.requireComplete();
    } finally {
      process.destroy();
    }
  }
}
