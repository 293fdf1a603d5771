package example;

import io.camunda.zeebe.exporter.api.Exporter;
import io.camunda.zeebe.exporter.api.ExporterException;
import io.camunda.zeebe.exporter.api.context.Context;
import io.camunda.zeebe.exporter.api.context.Controller;
import io.camunda.zeebe.protocol.record.Record;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Can acknowledge records that are only in memory. A careless imitation of a kill would hide the
 * loss in three ways: the buffer is static, close flushes it, and so does a thread.
 */
public class HastyExporter implements Exporter {
  /** The args. Each open, and each close of an open instance, adds a line to `journal`. */
  public static class Config {
    public String url;
    public String journal;
    public boolean hasty;
  }

  private record Place(int partition, long position) {}

  private static final Map<Place, String> BUFFER = new ConcurrentHashMap<>();

  private Config config;
  private Controller controller;
  private ScheduledExecutorService flusher;
  private long last = -1;

  @Override
  public void configure(Context context) {
    config = context.getConfiguration().instantiate(Config.class);
    context.setFilter(new JdbcExporter.OnlyJobs());
  }

  @Override
  public void open(Controller controller) {
    this.controller = controller;
    note("open " + ProcessHandle.current().pid());
    flusher = Executors.newSingleThreadScheduledExecutor();
    flusher.scheduleWithFixedDelay(this::flush, 1, 1, TimeUnit.SECONDS);
    acknowledgeStored();
  }

  @Override
  public void export(Record<?> record) {
    last = record.getPosition();
    BUFFER.put(new Place(record.getPartitionId(), last), record.toJson());
    if (config.hasty && record.getKey() > 0) {
      controller.updateLastExportedRecordPosition(last);
    }
  }

  @Override
  public void close() {
    if (flusher != null) {
      flusher.shutdownNow();
      flush();
      note("close");
    }
  }

  private void acknowledgeStored() {
    if (last > 0 && BUFFER.isEmpty()) {
      controller.updateLastExportedRecordPosition(last);
    }
    controller.scheduleCancellableTask(Duration.ofMillis(300), this::acknowledgeStored);
  }

  private void flush() {
    if (BUFFER.isEmpty()) {
      return;
    }
    String sql = "INSERT INTO records VALUES ('', ?, ?, ?) ON CONFLICT DO NOTHING";
    try (var connection = DriverManager.getConnection(config.url);
        var insert = connection.prepareStatement(sql)) {
      for (var row : BUFFER.entrySet()) {
        insert.setInt(1, row.getKey().partition());
        insert.setLong(2, row.getKey().position());
        insert.setString(3, row.getValue());
        insert.execute();
        BUFFER.remove(row.getKey());
      }
    } catch (SQLException expected) {
      // The next flush tries again.
    }
  }

  private void note(String line) {
    try {
      Files.writeString(Path.of(config.journal), line + "\n", StandardOpenOption.APPEND);
    } catch (IOException failure) {
      throw new ExporterException("Cannot write the journal", failure);
    }
  }
}
