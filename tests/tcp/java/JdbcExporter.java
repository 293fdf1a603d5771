package example;

import io.camunda.zeebe.exporter.api.Exporter;
import io.camunda.zeebe.exporter.api.ExporterException;
import io.camunda.zeebe.exporter.api.context.Context;
import io.camunda.zeebe.exporter.api.context.Controller;
import io.camunda.zeebe.protocol.record.Record;
import io.camunda.zeebe.protocol.record.RecordType;
import io.camunda.zeebe.protocol.record.ValueType;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Properties;
import java.util.TreeMap;

/** Upserts batches into PostgreSQL. Correct unless `bug` names a mistake. */
public class JdbcExporter implements Exporter {
  public enum Bug {
    NONE, DROPS_FAILED_BATCH, NEVER_RECONNECTS,
    // These handle a broken connection correctly, but not an error from the server.
    SKIPS_FAILED_ROW, DROPS_BAD_DATA, NO_ROLLBACK, KEEPS_CONNECTION
  }

  static class OnlyJobs implements Context.RecordFilter {
    @Override
    public boolean acceptType(RecordType type) {
      return type == RecordType.EVENT;
    }

    @Override
    public boolean acceptValue(ValueType type) {
      return type == ValueType.JOB;
    }
  }

  public static class Config {
    public String url;
    public String run = ""; // only to keep the rows of test runs apart
    public int batch = 100;
    public boolean onlyJobs; // few records are cheaper to check
    public Bug bug = Bug.NONE;
  }

  private final TreeMap<Long, String> batch = new TreeMap<>();
  private Context context;
  private Config config;
  private Controller controller;
  private Connection connection;

  @Override
  public void configure(Context context) {
    this.context = context;
    config = context.getConfiguration().instantiate(Config.class);
    if (config.onlyJobs) {
      context.setFilter(new OnlyJobs());
    }
  }

  @Override
  public void open(Controller controller) {
    this.controller = controller;
    tick();
  }

  @Override
  public void export(Record<?> record) {
    batch.put(record.getPosition(), record.toJson());
    if (batch.size() >= config.batch) {
      flush();
    }
  }

  @Override
  public void close() {
    disconnect();
  }

  private void tick() {
    try {
      flush();
    } catch (ExporterException failure) {
      context.getLogger().warn("Flush failed", failure);
    }
    controller.scheduleCancellableTask(Duration.ofSeconds(1), this::tick);
  }

  private void flush() {
    if (batch.isEmpty()) {
      return;
    }
    try {
      write();
      connection.commit();
      controller.updateLastExportedRecordPosition(batch.lastKey());
      batch.clear();
    } catch (SQLException failure) {
      if (config.bug == Bug.DROPS_FAILED_BATCH
          || (config.bug == Bug.DROPS_BAD_DATA && isFromServer(failure))) {
        batch.clear(); // the broker repeats only the current record
      }
      if (config.bug == Bug.KEEPS_CONNECTION && isFromServer(failure)) {
        rollBack();
      } else if (config.bug != Bug.NEVER_RECONNECTS
          && !(config.bug == Bug.NO_ROLLBACK && isFromServer(failure))) {
        disconnect();
      }
      throw new ExporterException("Cannot write the batch", failure);
    }
  }

  private void write() throws SQLException {
    if (connection == null) {
      connection = new org.postgresql.Driver().connect(config.url, new Properties());
      connection.setAutoCommit(false);
    }
    try (var upsert = connection.prepareStatement("INSERT INTO records VALUES (?, ?, ?, ?)"
        + " ON CONFLICT (run, part, pos) DO UPDATE SET body = excluded.body")) {
      for (var row : batch.entrySet()) {
        upsert.setString(1, config.run);
        upsert.setInt(2, context.getPartitionId());
        upsert.setLong(3, row.getKey());
        upsert.setString(4, row.getValue());
        upsert.addBatch();
      }
      upsert.executeBatch();
    } catch (SQLException failure) {
      if (config.bug != Bug.SKIPS_FAILED_ROW || !isFromServer(failure)) {
        throw failure;
      }
    }
  }

  private boolean isFromServer(SQLException failure) {
    return connection != null && !failure.getSQLState().startsWith("08");
  }

  private void rollBack() {
    try {
      connection.rollback();
    } catch (SQLException failure) {
      disconnect();
    }
  }

  private void disconnect() {
    try (Connection closed = connection) {
      connection = null;
    } catch (SQLException failure) {
      context.getLogger().debug("Close failed", failure);
    }
  }
}
