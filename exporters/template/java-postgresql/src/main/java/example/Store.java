package example;

import io.camunda.zeebe.protocol.record.Record;
import io.camunda.zeebe.protocol.record.RecordType;
import io.camunda.zeebe.protocol.record.value.JobRecordValue;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.NavigableMap;
import java.util.Properties;

/** Keeps the latest state of each job in the table of schema.sql. */
final class Store {
  // A record may be delivered again, and must not undo a later one.
  private static final String UPSERT = """
      INSERT INTO jobs (key, instance_key, state, position) VALUES (?, ?, ?, ?)
      ON CONFLICT (key) DO UPDATE SET state = excluded.state, position = excluded.position
      WHERE jobs.position < excluded.position""";

  private final String url;
  private Connection connection;

  /** Must not connect yet: a broker also creates an instance just to check the args. */
  Store(final String url) {
    this.url = url;
  }

  /** Returns only when the records are committed. */
  void write(final NavigableMap<Long, Record<?>> records) throws SQLException {
    try (PreparedStatement upsert = connection().prepareStatement(UPSERT)) {
      for (final Record<?> record : records.values()) {
        if (record.getRecordType() == RecordType.EVENT
            && record.getValue() instanceof JobRecordValue job) {
          upsert.setLong(1, record.getKey());
          upsert.setLong(2, job.getProcessInstanceKey());
          upsert.setString(3, record.getIntent().name());
          upsert.setLong(4, record.getPosition());
          upsert.addBatch();
        }
      }
      upsert.executeBatch();
      connection.commit();
    } catch (final SQLException failure) {
      close(); // the next attempt opens a new connection
      throw failure;
    }
  }

  /** Deletes the jobs of all partitions. */
  void deleteAll() throws SQLException {
    try (PreparedStatement delete = connection().prepareStatement("DELETE FROM jobs")) {
      delete.executeUpdate();
      connection.commit();
    } finally {
      close();
    }
  }

  void close() {
    try (Connection old = connection) {
      connection = null;
    } catch (final SQLException alreadyBroken) {
      // Nothing is left to release.
    }
  }

  private Connection connection() throws SQLException {
    if (connection == null) {
      final Properties defaults = new Properties();
      defaults.setProperty("socketTimeout", "60"); // seconds; the driver would wait for ever
      // DriverManager misses this JAR's driver if anything else in the broker has used it first.
      connection = new org.postgresql.Driver().connect(url, defaults);
      if (connection == null) {
        throw new SQLException("The url must start with jdbc:postgresql:");
      }
      connection.setAutoCommit(false);
    }
    return connection;
  }
}
