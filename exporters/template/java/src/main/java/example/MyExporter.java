package example;

import io.camunda.zeebe.exporter.api.Exporter;
import io.camunda.zeebe.exporter.api.ExporterException;
import io.camunda.zeebe.exporter.api.context.Context;
import io.camunda.zeebe.exporter.api.context.Controller;
import io.camunda.zeebe.protocol.record.Record;
import java.time.Duration;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.slf4j.Logger;

/** Collects records in batches, and acknowledges a batch once the store has made it durable. */
public final class MyExporter implements Exporter {
  private static final Duration FLUSH_INTERVAL = Duration.ofSeconds(1);

  /** The exporter's `args`. */
  public static final class Settings {
    public String location;
    public int batch = 100;
  }

  private final NavigableMap<Long, String> batch = new TreeMap<>();
  private Settings settings;
  private Logger log;
  private Store store;
  private Controller controller;

  @Override
  public void configure(final Context context) {
    settings = context.getConfiguration().instantiate(Settings.class);
    if (settings.location == null || settings.batch < 1) {
      throw new ExporterException("The args need a location, and a batch of at least 1");
    }
    log = context.getLogger();
    store = new Store(settings.location, context.getPartitionId());
  }

  @Override
  public void open(final Controller controller) {
    this.controller = controller;
    controller.scheduleCancellableTask(FLUSH_INTERVAL, this::flushOnTimer);
  }

  /** If this throws, the broker retries this record only, so the batch must keep the others. */
  @Override
  public void export(final Record<?> record) {
    if (batch.size() >= settings.batch) {
      flush();
    }
    batch.put(record.getPosition(), record.toJson()); // the record is valid only during this call
  }

  /** Also called without `open`. What is not acknowledged will be delivered again. */
  @Override
  public void close() {
    if (store != null) {
      tryToFlush();
      store.close();
    }
  }

  /** Called without `open`, when an operator purges the cluster. */
  @Override
  public void purge() throws Exception {
    store.deleteAll();
  }

  private void flushOnTimer() {
    tryToFlush();
    controller.scheduleCancellableTask(FLUSH_INTERVAL, this::flushOnTimer);
  }

  private void tryToFlush() {
    try {
      flush();
    } catch (final ExporterException failure) {
      log.warn("{} records are not stored yet", batch.size(), failure);
    }
  }

  private void flush() {
    if (batch.isEmpty()) {
      return;
    }
    try {
      store.write(batch);
    } catch (final Exception failure) {
      throw new ExporterException("Cannot store the batch", failure);
    }
    controller.updateLastExportedRecordPosition(batch.lastKey());
    batch.clear();
  }
}
