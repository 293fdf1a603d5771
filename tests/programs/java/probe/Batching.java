package probe;

import io.camunda.zeebe.exporter.api.Exporter;
import io.camunda.zeebe.exporter.api.context.Context;
import io.camunda.zeebe.exporter.api.context.Controller;
import io.camunda.zeebe.protocol.record.Record;
import io.camunda.zeebe.protocol.record.RecordType;
import io.camunda.zeebe.protocol.record.ValueType;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Timer;
import java.util.TimerTask;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** Writes jobs to a file now and then, by the means that its id names. */
public final class Batching implements Exporter, Context.RecordFilter {
  private static final long PERIOD = 30_000; // longer than a whole run really takes
  private static boolean hasThrown;

  private final StringBuilder pending = new StringBuilder();
  private String id;
  private Controller controller;
  private long last = -1;
  private AutoCloseable flusher = () -> {};

  @Override
  public void configure(Context context) {
    id = context.getConfiguration().getId();
    context.setFilter(this);
  }

  @Override
  public boolean acceptType(RecordType type) {
    return type == RecordType.EVENT;
  }

  @Override
  public boolean acceptValue(ValueType type) {
    return type == ValueType.JOB && !(id.equals("narrowing") && last > 100);
  }

  @Override
  public void open(Controller given) {
    controller = given;
    given.readMetadata().ifPresent(
        bytes -> append(id + ".metadata", ~ByteBuffer.wrap(bytes).getLong() + "\n"));
    switch (id) {
      case "executor", "pool" -> {
        var pool = id.equals("pool")
            ? new ScheduledThreadPoolExecutor(2) : Executors.newSingleThreadScheduledExecutor();
        pool.scheduleAtFixedRate(this::flush, PERIOD, PERIOD, TimeUnit.MILLISECONDS);
        flusher = pool;
      }
      case "timer" -> {
        var task = new TimerTask() {
          @Override
          public void run() {
            flush();
          }
        };
        new Timer(true).schedule(task, PERIOD, PERIOD);
        flusher = task::cancel;
      }
      case "thread" -> flusher = Thread.ofPlatform().start(this::sleepAndFlush)::interrupt;
      case "library" -> {}
      default -> flushAndSchedule();
    }
    if (id.equals("hasty")) { // a kill must not run it
      Runtime.getRuntime().addShutdownHook(new Thread(this::flush));
    }
  }

  private void sleepAndFlush() {
    try {
      while (true) {
        TimeUnit.MILLISECONDS.sleep(PERIOD);
        flush();
      }
    } catch (InterruptedException closed) {
      Thread.currentThread().interrupt();
    }
  }

  private void flushAndSchedule() {
    if (id.equals("throwing") && last > 0 && !hasThrown) {
      hasThrown = true;
      append("missing/folder", "");
    }
    flush();
    flusher = controller
        .scheduleCancellableTask(Duration.ofMillis(PERIOD), this::flushAndSchedule)::cancel;
  }

  @Override
  public synchronized void export(Record<?> record) {
    if (id.equals("library") && pending.isEmpty()) { // in real time, as a client's callback
      CompletableFuture.delayedExecutor(300, TimeUnit.MILLISECONDS).execute(this::flush);
    }
    last = record.getPosition();
    pending.append(record.getPartitionId() + " " + last + "\n");
    if (id.equals("hasty")) {
      controller.updateLastExportedRecordPosition(last);
    }
  }

  private synchronized void flush() {
    append(id, pending.toString());
    append(id + ".times", System.currentTimeMillis() + "\n");
    pending.setLength(0);
    controller.updateLastExportedRecordPosition(
        last, ByteBuffer.allocate(Long.BYTES).putLong(~last).array());
  }

  static void append(String name, String text) {
    try {
      Files.writeString(Path.of(System.getenv("WAGGLE_RUN_FOLDER")).resolve(name), text,
          StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }

  @Override
  public void close() {
    try {
      flusher.close();
    } catch (Exception failure) {
      throw new IllegalStateException(failure);
    }
  }
}
