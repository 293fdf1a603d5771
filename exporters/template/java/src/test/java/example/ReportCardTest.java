package example;

import java.nio.file.Path;
import org.junit.jupiter.api.DynamicNode;
import org.junit.jupiter.api.TestFactory;
import waggle.junit.Waggle;

/**
 * Runs the quick report card, with one test for each case. -Dwaggle.smoke=true runs only the first
 * few cases, -Dwaggle.whole=true runs all, and -Dwaggle.verbose=true prints their details.
 */
final class ReportCardTest {
  @TestFactory
  DynamicNode card() {
    return Waggle.card(Path.of("scenario.yaml")).tests();
  }
}
