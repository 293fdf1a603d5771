package example;

import io.camunda.zeebe.exporter.api.Exporter;
import io.camunda.zeebe.exporter.api.ExporterException;
import io.camunda.zeebe.exporter.api.context.Context;
import io.camunda.zeebe.exporter.api.context.Controller;
import io.camunda.zeebe.protocol.record.Record;
import io.camunda.zeebe.protocol.record.RecordType;
import io.camunda.zeebe.protocol.record.ValueType;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.text.SimpleDateFormat;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Date;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Appends one JSON line per record to a file per partition, or posts the lines to `url`. Except for
 * `shared-position` and `generated-id`, no defect does harm as long as the instances are called one
 * after another.
 */
public class SharingExporter implements Exporter, Context.RecordFilter {
  private static final StringBuilder SHARED_BUFFER = new StringBuilder();
  private static final AtomicInteger OPENING = new AtomicInteger();
  private static final AtomicInteger EXPORTING = new AtomicInteger();
  private static SimpleDateFormat sharedFormat;
  private static long sharedPosition;

  /** The args. */
  public static class Config {
    public String folder;
    public String url;
    public String marker;
    public boolean bulk;
    public boolean ownThread;
    public boolean onlyJobs;
    public String defect = "none";
    public String pattern = "yyyy-MM-dd'T'HH:mm:ss.SSS";
    public String partitionKey = "partitionId";
    public int batch = 40;
  }

  private record Row(long position, long key, long timestamp, String line) {}

  private final List<Row> batch = new ArrayList<>();
  private Config config;
  private int partition;
  private SimpleDateFormat format;
  private Controller controller;
  private ScheduledExecutorService executor;

  @Override
  public void configure(Context context) {
    config = context.getConfiguration().instantiate(Config.class);
    context.setFilter(this);
    partition = context.getPartitionId();
    format = new SimpleDateFormat(config.pattern);
    if (config.defect.startsWith("shared-formatter")) {
      sharedFormat = sharedFormat == null ? format : sharedFormat;
      format = sharedFormat;
    }
  }

  @Override
  public boolean acceptType(RecordType type) {
    return !config.onlyJobs || type == RecordType.EVENT;
  }

  @Override
  public boolean acceptValue(ValueType type) {
    return !config.onlyJobs || type == ValueType.JOB;
  }

  @Override
  public void open(Controller controller) {
    this.controller = controller;
    try {
      boolean isAlone = OPENING.incrementAndGet() == 1;
      if (config.folder != null) {
        createSchema(Path.of(config.folder, "schema"));
      }
      if (has("calls-collide") && !isAlone) {
        throw new IOException("another partition is creating the schema");
      }
    } catch (IOException failure) {
      throw new ExporterException("Cannot create the schema", failure);
    } finally {
      OPENING.decrementAndGet();
    }
    tick();
  }

  private void createSchema(Path schema) throws IOException {
    if (config.defect.startsWith("schema-race") || has("races-once") && isFirstProcess()) {
      migrate(schema);
      return;
    }
    synchronized (SharingExporter.class) {
      migrate(schema);
    }
  }

  private boolean isFirstProcess() throws IOException {
    Path marker = Path.of(config.marker);
    String own = ProcessHandle.current().pid() + "\n";
    if (Thread.currentThread().getName().startsWith("partition-")) {
      append(marker, own);
    }
    return Files.exists(marker) && Files.readString(marker).startsWith(own);
  }

  private void migrate(Path schema) throws IOException {
    if (!Files.exists(schema)) {
      append(schema, "version 1\n");
    }
    if (has("schema-race-blocks-open") && Files.readAllLines(schema).size() > 1) {
      throw new IOException("the schema has several versions");
    }
  }

  @Override
  public synchronized void export(Record<?> record) {
    try {
      if (EXPORTING.incrementAndGet() > 1 && has("calls-collide")) {
        throw new ExporterException("The sink is busy");
      }
      if (has("shared-position") && record.getPosition() <= sharedPosition) {
        controller.updateLastExportedRecordPosition(record.getPosition());
        return;
      }
      sharedPosition = record.getPosition();
      if (batch.size() >= config.batch) {
        flush();
      }
      var row = new Row(record.getPosition(), record.getKey(), record.getTimestamp(), null);
      String line = has("shared-formatter-in-flush") ? null : lineOf(row);
      batch.add(new Row(row.position(), row.key(), row.timestamp(), line));
    } finally {
      EXPORTING.decrementAndGet();
    }
  }

  private String lineOf(Row row) {
    StringBuilder line = has("shared-buffer") ? SHARED_BUFFER : new StringBuilder();
    line.setLength(0);
    if (config.bulk) {
      line.append("{\"index\":{\"_id\":\"" + partition + "-" + row.position() + "\"}}\n");
    }
    line.append("{\"").append(config.partitionKey).append("\":").append(partition);
    line.append(",\"position\":").append(row.position()).append(",\"key\":").append(row.key());
    if (has("generated-id")) {
      line.append(",\"id\":\"").append(UUID.randomUUID()).append('"');
    }
    line.append(",\"time\":\"").append(timeOf(row)).append("\"}\n");
    return line.toString();
  }

  private String timeOf(Row row) {
    synchronized (has("shared-formatter-with-lock") ? format : this) {
      return format.format(new Date(row.timestamp()));
    }
  }

  @Override
  public void close() {
    if (executor != null) {
      executor.shutdownNow();
    }
  }

  private synchronized void tick() {
    if (config.ownThread) {
      executor = executor == null ? Executors.newSingleThreadScheduledExecutor() : executor;
      executor.schedule(this::tick, 1, TimeUnit.SECONDS);
    } else {
      controller.scheduleCancellableTask(Duration.ofSeconds(1), this::tick);
    }
    try {
      flush();
    } catch (ExporterException failure) {
      // The next tick tries again.
    }
  }

  private void flush() {
    if (batch.isEmpty()) {
      return;
    }
    var lines = new StringBuilder();
    batch.forEach(row -> lines.append(row.line() != null ? row.line() : lineOf(row)));
    try {
      if (config.url != null) {
        post(lines.toString());
      } else {
        append(Path.of(config.folder, partition + ".ndjson"), lines.toString());
      }
    } catch (IOException failure) {
      throw new ExporterException("Cannot store the batch", failure);
    }
    controller.updateLastExportedRecordPosition(batch.getLast().position());
    batch.clear();
  }

  private static void append(Path file, String text) throws IOException {
    Files.writeString(file, text, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
  }

  private void post(String body) throws IOException {
    var connection = (HttpURLConnection) URI.create(config.url).toURL().openConnection();
    connection.setRequestProperty("Content-Type", "application/x-ndjson");
    connection.setDoOutput(true);
    connection.getOutputStream().write(body.getBytes(StandardCharsets.UTF_8));
    connection.getInputStream().close();
  }

  private boolean has(String defect) {
    return config.defect.equals(defect);
  }
}
