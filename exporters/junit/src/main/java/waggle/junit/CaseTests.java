package waggle.junit;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ForkJoinTask;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.function.Executable;

/**
 * Produces a test for each case, and a last one for the card as a whole.
 *
 * <p>JUnit runs each test before it asks for the next. An IDE selects a single dynamic test by its
 * number, and JUnit then skips the others. Once a test was skipped, the names therefore come from
 * the previous card, and each test that does run starts Waggle for its own case.
 */
final class CaseTests implements Iterator<DynamicTest> {
  private static final String SUMMARY = "summary";

  private final OutputFolder folder;
  private final Function<List<String>, CardProcess> starter;
  private final Path namesFile;
  private final List<String> earlierNames;
  private final List<String> names = new ArrayList<>();
  private final List<CaseResult> reportedFailures = new CopyOnWriteArrayList<>();
  private final List<String> reportedNames = new CopyOnWriteArrayList<>();
  private CardProcess wholeCard;
  private boolean runsSingleCases;
  private boolean hasFailedCase;
  private volatile boolean lastTestRan = true;
  private volatile boolean anyTestRan;
  private volatile boolean summaryRan;

  CaseTests(OutputFolder folder, Function<List<String>, CardProcess> starter) {
    this.folder = folder;
    this.starter = starter;
    namesFile = folder.path().resolve("test-names.txt");
    try {
      earlierNames = Files.exists(namesFile) ? Files.readAllLines(namesFile) : List.of();
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }

  @Override
  public boolean hasNext() {
    return !names.contains(SUMMARY);
  }

  @Override
  public DynamicTest next() {
    if (!hasNext()) {
      throw new NoSuchElementException();
    }
    if (!runsSingleCases && !lastTestRan && !isParallel() && earlierNames.contains(SUMMARY)
        && Collections.indexOfSubList(earlierNames, names) == 0) {
      runsSingleCases = true;
      wholeCard.stop();
    }
    if (runsSingleCases) {
      String name = earlierNames.get(names.size());
      return test(name, name.equals(SUMMARY) ? this::runSummaryAlone : () -> runAlone(name));
    }
    return nextOfWholeCard();
  }

  /** Fails the container if the selection of tests has hidden that Waggle failed, or was empty. */
  void close() {
    if (wholeCard == null) {
      return;
    }
    wholeCard.stop();
    if (runsSingleCases && reportedFailures.isEmpty() && !reportedNames.isEmpty()) {
      // The card that they came from was stopped before it could say whether they are complete.
      CardProcess process = starter.apply(List.of("--only", String.join(",", reportedNames)));
      resultsOf(process);
      process.finish(false, false);
    } else if (runsSingleCases || hasNext()) {
      reportedFailures.forEach(CaseResult::printFinding);
    } else if (!summaryRan) {
      wholeCard.finish(hasFailedCase, false);
    }
    if (!anyTestRan && !isParallel()) {
      throw CaseResult.withoutStack(new AssertionError(
          "The card has no test with the selected number. Run all of its tests, and choose again"));
    }
  }

  /** A test may then run after the next one was produced. JUnit has two kinds of thread pool. */
  private static boolean isParallel() {
    return ForkJoinTask.inForkJoinPool()
        || Thread.currentThread().getClass().getName().startsWith("org.junit.");
  }

  private DynamicTest test(String name, Executable body) {
    names.add(name);
    lastTestRan = false;
    return DynamicTest.dynamicTest(name, folder.htmlCard(), () -> {
      lastTestRan = true;
      anyTestRan = true;
      body.execute();
    });
  }

  /** Cases that do not apply to the exporter are no tests. */
  private DynamicTest nextOfWholeCard() {
    wholeCard = wholeCard == null ? starter.apply(List.of()) : wholeCard;
    Optional<CaseResult> result = wholeCard.next();
    while (result.isPresent() && !result.get().applies()) {
      result.get().print();
      result = wholeCard.next();
    }
    if (result.isPresent()) {
      CaseResult found = result.get();
      hasFailedCase |= found.isFailure();
      return test(found.name(), () -> {
        reportedNames.add(found.name());
        if (found.isFailure()) {
          reportedFailures.add(found);
        }
        found.report();
      });
    }
    DynamicTest summary = test(SUMMARY, () -> {
      summaryRan = true;
      wholeCard.finish(hasFailedCase && (!reportedFailures.isEmpty() || isParallel()), false);
    });
    saveNames();
    return summary;
  }

  private void saveNames() {
    try {
      Files.write(namesFile, names);
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }

  private void runAlone(String name) {
    CardProcess process = starter.apply(List.of("--only", name));
    CaseResult result = resultsOf(process).stream()
        .filter(each -> each.name().equals(name)).findFirst().orElse(null);
    if (result == null) {
      process.finish(false, true);
      throw CaseResult.withoutStack(new AssertionError("Waggle did not run the case " + name));
    }
    try {
      process.finish(result.isFailure(), !result.applies());
    } catch (AssertionError | IllegalStateException failure) {
      if (!result.isFailure()) { // else the case has the better message
        result.print();
        throw failure;
      }
    }
    result.report();
  }

  /** No other test reports the cases, so each that has failed fails this one. */
  private void runSummaryAlone() {
    CardProcess process = starter.apply(List.of());
    resultsOf(process).forEach(CaseResult::print);
    process.finish(false, false);
  }

  private static List<CaseResult> resultsOf(CardProcess process) {
    try {
      return Stream.generate(process::next).takeWhile(Optional::isPresent).map(Optional::get)
          .toList();
    } finally {
      process.stop();
    }
  }
}
