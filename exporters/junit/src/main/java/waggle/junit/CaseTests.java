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
import java.util.concurrent.ForkJoinTask;
import java.util.function.Function;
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

  private final TestProject project;
  private final Function<List<String>, CardProcess> starter;
  private final Path namesFile;
  private final List<String> earlierNames;
  private final List<String> names = new ArrayList<>();
  private CardProcess wholeCard;
  private boolean runsSingleCases;
  private volatile boolean lastTestRan = true;

  CaseTests(TestProject project, Function<List<String>, CardProcess> starter) {
    this.project = project;
    this.starter = starter;
    namesFile = project.outputFolder().resolve("test-names.txt");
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
    boolean isParallel = ForkJoinTask.inForkJoinPool(); // a test may then run later
    if (!runsSingleCases && !lastTestRan && !isParallel && earlierNames.contains(SUMMARY)
        && Collections.indexOfSubList(earlierNames, names) == 0) {
      runsSingleCases = true;
      close();
    }
    if (runsSingleCases) {
      String name = earlierNames.get(names.size());
      return test(name, () -> runAlone(name));
    }
    return nextOfWholeCard();
  }

  void close() {
    if (wholeCard != null) {
      wholeCard.stop();
    }
  }

  private DynamicTest test(String name, Executable body) {
    names.add(name);
    lastTestRan = false;
    return DynamicTest.dynamicTest(name, project.htmlCard(), () -> {
      lastTestRan = true;
      body.execute();
    });
  }

  /** Cases that do not apply to the exporter are no tests. */
  private DynamicTest nextOfWholeCard() {
    wholeCard = wholeCard == null ? starter.apply(List.of()) : wholeCard;
    Optional<CaseResult> result = wholeCard.next();
    while (result.isPresent() && result.get().verdict().equals("n/a")) {
      result = wholeCard.next();
    }
    if (result.isPresent()) {
      return test(result.get().name(), result.get()::report);
    }
    DynamicTest summary = test(SUMMARY, wholeCard::finish);
    saveNames();
    return summary;
  }

  private void saveNames() {
    try {
      if (Files.isDirectory(namesFile.getParent())) {
        Files.write(namesFile, names);
      }
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }

  private synchronized void runAlone(String name) throws InterruptedException {
    CardProcess process = starter.apply(name.equals(SUMMARY) ? List.of() : List.of("--only", name));
    try {
      Optional<CaseResult> wanted = Optional.empty();
      for (var result = process.next(); result.isPresent(); result = process.next()) {
        wanted = result.get().name().equals(name) ? result : wanted;
      }
      wanted.ifPresent(CaseResult::report);
      process.finish();
    } finally {
      process.stop();
    }
  }
}
