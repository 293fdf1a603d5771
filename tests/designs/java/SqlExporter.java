package example;

import io.camunda.zeebe.exporter.api.Exporter;
import io.camunda.zeebe.exporter.api.ExporterException;
import io.camunda.zeebe.exporter.api.context.Context;
import io.camunda.zeebe.exporter.api.context.Controller;
import io.camunda.zeebe.exporter.api.context.ScheduledTask;
import io.camunda.zeebe.protocol.record.Record;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import javax.sql.DataSource;
import org.postgresql.ds.PGSimpleDataSource;

/** Writes each batch in one transaction, and then acknowledges it with the ignored records. */
public abstract class SqlExporter implements Exporter {
  private static final int BATCH = 100;
  private static final int BATCH_CHARACTERS = 1 << 20;

  Context context;
  Config config;
  Connection connection;
  private final List<Event> batch = new ArrayList<>();
  private Controller controller;
  private ScheduledTask timer;
  private long characters;
  private long wanted;
  private long unacknowledged = -1;

  abstract boolean wants(Event event);

  /** Must tolerate events that are already stored, also those far behind the latest one. */
  abstract void write(List<Event> events) throws SQLException, IOException;

  @Override
  public void configure(Context context) {
    this.context = context;
    config = context.getConfiguration().instantiate(Config.class);
  }

  @Override
  public void open(Controller controller) {
    this.controller = controller;
    tick();
  }

  @Override
  public void export(Record<?> record) {
    if (batch.size() >= BATCH || characters >= BATCH_CHARACTERS) {
      flush(); // first, so that a retried record is not queued twice
    }
    Event event = Event.of(record);
    if (wants(event) && !config.drops(++wanted)) {
      batch.add(event);
      characters += event.json().length();
    }
    unacknowledged = event.position();
  }

  @Override
  public void close() {
    if (timer != null) {
      timer.cancel();
    }
    tryFlush();
    forgetBatch();
    disconnect();
  }

  /** The server's timeout releases the locks of a client that has vanished. */
  DataSource dataSource() throws SQLException {
    var source = new PGSimpleDataSource();
    source.setUrl(config.url);
    source.setConnectTimeout(2);
    source.setSocketTimeout(2);
    source.setOptions("-c idle_in_transaction_session_timeout=10s");
    return source;
  }

  void endBatch(boolean isCommitted) {
    if (!isCommitted) {
      disconnect(); // rolls back, and leaves a server that has become a replica
    }
  }

  void execute(String sql, Object... parameters) throws SQLException {
    try (var statement = connection.prepareStatement(sql)) {
      for (int i = 0; i < parameters.length; i++) {
        statement.setObject(i + 1, parameters[i]);
      }
      statement.executeUpdate();
    }
  }

  private void tick() {
    tryFlush();
    timer = controller.scheduleCancellableTask(Duration.ofSeconds(1), this::tick);
  }

  private void tryFlush() {
    try {
      flush();
    } catch (ExporterException failure) {
      context.getLogger().warn("Flush failed", failure);
    }
  }

  private void flush() {
    if (!batch.isEmpty()) {
      commitBatch();
    }
    if (unacknowledged >= 0) {
      controller.updateLastExportedRecordPosition(unacknowledged);
    }
    forgetBatch();
  }

  private void commitBatch() {
    try {
      if (connection == null) {
        connection = dataSource().getConnection();
        connection.setAutoCommit(false);
      }
      write(batch);
      connection.commit();
      endBatch(true);
    } catch (SQLException | IOException | RuntimeException failure) {
      endBatch(false);
      throw new ExporterException("Cannot write the batch: " + failure, failure);
    }
  }

  private void forgetBatch() {
    batch.clear();
    characters = 0;
    unacknowledged = -1;
  }

  void disconnect() {
    try (Connection closed = connection) {
      connection = null;
    } catch (SQLException failure) {
      context.getLogger().debug("Close failed", failure);
    }
  }
}
