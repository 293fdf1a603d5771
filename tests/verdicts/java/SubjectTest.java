package example;

import java.nio.file.Path;
import org.junit.jupiter.api.DynamicNode;
import org.junit.jupiter.api.TestFactory;
import waggle.junit.Waggle;

/** The column of JUnit in the table of verdicts. */
final class SubjectTest {
  @TestFactory
  DynamicNode card() {
    return Waggle.card(Path.of("table.yaml")).tests();
  }

  @TestFactory
  DynamicNode knownFailure() {
    return Waggle.card(Path.of("table.yaml"))
        .knownFailure("steady ack-soundness,export-at-least-once,liveness,sink-loss", "it is known")
        .tests();
  }

  @TestFactory
  DynamicNode scenario() {
    return Waggle.card(Path.of("table.yaml")).scenarios(Path.of("table.yaml"));
  }
}
