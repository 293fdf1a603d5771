package example;

import io.camunda.zeebe.exporter.api.Exporter;
import io.camunda.zeebe.exporter.api.context.Context;
import io.camunda.zeebe.exporter.api.context.Controller;
import io.camunda.zeebe.protocol.record.Record;
import io.camunda.zeebe.protocol.record.ValueType;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Stores the positions of job records. It is correct, but can be slow in several ways. */
public final class WaitingExporter implements Exporter {
  /** The exporter's args. */
  public static final class Config {
    public String url;
    public int flushSeconds = 1;
    /** A killed instance keeps its partition for this long, by the server's clock. */
    public int leaseSeconds;
    /** If positive, another thread writes each batch after this delay. */
    public int lingerMillis;
    /** A file that gets the process ID for each open, or null. */
    public String opens;
  }

  private static final int MAX_BATCH = 500;
  private static final String LEASE = """
      INSERT INTO leases VALUES (?, ?, now() + make_interval(secs => ?)) ON CONFLICT (part)
      DO UPDATE SET owner = excluded.owner, ends = excluded.ends
      WHERE leases.owner = excluded.owner OR leases.ends < now()""";
  private static final String INSERT =
      "INSERT INTO records SELECT ?, unnest(?::bigint[]), ? ON CONFLICT DO NOTHING";

  private final String owner = UUID.randomUUID().toString();
  private final List<Long> batch = new ArrayList<>();
  private CompletableFuture<Long> write;
  private Config config;
  private Controller controller;
  private Connection connection;
  private boolean isClosed;
  private int partition;
  private long received;
  private long stored;

  @Override
  public void configure(Context context) {
    config = context.getConfiguration().instantiate(Config.class);
    DriverManager.getDrivers(); // a thread of the common pool would not find the driver
    partition = context.getPartitionId();
  }

  @Override
  public synchronized void open(Controller controller) {
    isClosed = false;
    this.controller = controller;
    try {
      if (config.opens != null) {
        String line = ProcessHandle.current().pid() + "\n";
        Files.writeString(Path.of(config.opens), line, StandardOpenOption.APPEND);
      }
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
    flush();
  }

  @Override
  public void export(Record<?> record) {
    if (batch.size() >= MAX_BATCH) {
      throw new IllegalStateException("the buffer is full");
    }
    received = record.getPosition();
    if (record.getValueType() == ValueType.JOB) {
      batch.add(received);
    }
  }

  @Override
  public synchronized void close() {
    isClosed = true;
    disconnect();
  }

  private void disconnect() {
    try (Connection old = connection) {
      connection = null;
    } catch (SQLException ignored) {
      // The next write opens a new connection.
    }
  }

  private void flush() {
    controller.scheduleCancellableTask(Duration.ofSeconds(config.flushSeconds), this::flush);
    if (write == null && received > stored) {
      long[] positions = batch.stream().mapToLong(Long::longValue).toArray();
      long last = received;
      write = CompletableFuture.supplyAsync(() -> store(positions) ? last : 0,
          config.lingerMillis == 0 ? Runnable::run
              : CompletableFuture.delayedExecutor(config.lingerMillis, TimeUnit.MILLISECONDS));
    }
    if (write != null && write.isDone()) {
      if (write.join() > stored) {
        stored = write.join();
        batch.removeIf(position -> position <= stored);
        controller.updateLastExportedRecordPosition(stored);
      }
      write = null;
    }
  }

  private synchronized boolean store(long[] positions) {
    if (isClosed) {
      return false;
    }
    try {
      if (config.leaseSeconds > 0 && update(LEASE, partition, owner, config.leaseSeconds) == 0) {
        return false;
      }
      update(INSERT, partition, positions, "process " + ProcessHandle.current().pid());
      return true;
    } catch (SQLException failure) {
      disconnect();
      return false;
    }
  }

  private int update(String sql, Object... values) throws SQLException {
    if (connection == null) {
      connection = DriverManager.getConnection(config.url);
    }
    try (PreparedStatement statement = connection.prepareStatement(sql)) {
      for (int i = 0; i < values.length; i++) {
        statement.setObject(i + 1, values[i]);
      }
      return statement.executeUpdate();
    }
  }
}
