package example;

import io.camunda.zeebe.protocol.record.Record;
import io.camunda.zeebe.protocol.record.value.JobRecordValue;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;

/** A table of jobs. */
public final class SqlExporter extends JobExporter {
  private static final String TABLE =
      "CREATE TABLE IF NOT EXISTS jobs (id bigint PRIMARY KEY, state varchar, kind varchar)";
  private static final String MERGE = """
      MERGE INTO jobs USING (VALUES (?::bigint, ?::varchar, ?::varchar)) AS j (id, state, kind)
      ON jobs.id = j.id WHEN MATCHED THEN UPDATE SET state = j.state
      WHEN NOT MATCHED THEN INSERT VALUES (j.id, j.state, j.kind)""";

  private Connection connection;

  @Override
  void store(Record<?> event) throws Exception {
    if (connection == null) {
      String url = args.get("url").toString();
      Class.forName(url.startsWith("jdbc:h2") ? "org.h2.Driver" : "org.postgresql.Driver");
      connection = DriverManager.getConnection(url, args.get("user").toString(), "");
      connection.createStatement().execute(TABLE);
    }
    var job = (JobRecordValue) event.getValue();
    try (var merge = connection.prepareStatement(MERGE)) {
      merge.setLong(1, event.getKey());
      merge.setString(2, event.getIntent().name());
      merge.setString(3, job.getType());
      merge.executeUpdate();
    }
  }

  @Override
  public void close() {
    try (Connection old = connection) {
      connection = null;
    } catch (SQLException alreadyBroken) {
      // Nothing is left to release.
    }
  }
}
