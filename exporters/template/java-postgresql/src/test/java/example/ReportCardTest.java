package example;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.camunda.zeebe.protocol.record.ValueType;
import java.nio.file.Path;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.DynamicNode;
import org.junit.jupiter.api.TestFactory;
import waggle.junit.Run;
import waggle.junit.Waggle;

/**
 * Runs the quick report card, with one test for each case. -Dwaggle.smoke=true runs only the first
 * few cases, -Dwaggle.whole=true runs all, and -Dwaggle.verbose=true prints their details.
 */
final class ReportCardTest {
  @TestFactory
  DynamicNode card() {
    return Waggle.card(MyExporter.class)
        .database("postgresql")
        .schema(Path.of("src/main/resources/schema.sql"))
        .arg("url", "${sink.jdbcUrl}")
        .check(ReportCardTest::eachJobHasItsLatestState)
        .options("--zeebe-version", "${init.zeebeVersion}")
        .tests();
  }

  private static void eachJobHasItsLatestState(final Run run) throws SQLException {
    final Map<Long, String> states = new HashMap<>();
    try (ResultSet row = run.jdbc().createStatement().executeQuery("SELECT * FROM jobs")) {
      while (row.next()) {
        states.put(row.getLong("key"), row.getString("state"));
      }
    }
    for (final var event : run.lastEvents(ValueType.JOB)) {
      assertEquals(event.getIntent().name(), states.get(event.getKey()), "job " + event.getKey());
    }
  }
}
