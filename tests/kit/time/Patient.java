package patient;

import io.camunda.zeebe.exporter.api.Exporter;
import io.camunda.zeebe.exporter.api.context.Context;
import io.camunda.zeebe.exporter.api.context.Controller;
import io.camunda.zeebe.protocol.record.Record;
import io.camunda.zeebe.protocol.record.RecordType;
import io.camunda.zeebe.protocol.record.ValueType;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/** Blocks and retries until a file or Redis has taken its batch. */
public final class Patient implements Exporter, Context.RecordFilter {
  private static final int BATCH = 50;
  private static final int TIMEOUT_MILLIS = 2000;
  private static final Duration BUDGET = Duration.ofHours(1);

  /** With each but the first two, it drops a batch. */
  public enum Defect { NONE, CLOSE_BLOCKS, FEW_ATTEMPTS, BUDGET_FROM_OPEN, BUDGET_NEVER_RESETS }

  /** The args. */
  public static class Config {
    public String file;
    public String host;
    public int port;
    public boolean onlyJobs;
    public int keeps; // how many stored records it remembers
    public Defect defect = Defect.NONE;
  }

  private final List<String> batch = new ArrayList<>();
  private final Deque<String> kept = new ArrayDeque<>();
  private Config config;
  private Controller controller;
  private long last;
  private long opened;
  private Instant firstFailure;

  @Override
  public void configure(Context context) {
    config = context.getConfiguration().instantiate(Config.class);
    context.setFilter(this);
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
  public void open(Controller given) {
    controller = given;
    opened = System.nanoTime();
    insist(); // until the sink is there
    tick();
  }

  @Override
  public void export(Record<?> record) {
    last = record.getPosition();
    batch.add(record.getPartitionId() + " " + last);
    if (batch.size() >= BATCH) {
      flush();
    }
  }

  @Override
  public void close() {
    if (config.defect == Defect.CLOSE_BLOCKS) {
      flush();
    } else if (!batch.isEmpty() && store()) {
      controller.updateLastExportedRecordPosition(last);
    }
  }

  private void tick() {
    flush();
    controller.scheduleCancellableTask(Duration.ofSeconds(1), this::tick);
  }

  private void flush() {
    if (batch.isEmpty()) {
      return;
    }
    insist();
    controller.updateLastExportedRecordPosition(last);
    kept.addAll(batch);
    batch.clear();
    while (kept.size() > config.keeps) {
      kept.remove();
    }
  }

  private void insist() {
    for (int attempt = 1; !store() && !givesUp(attempt); attempt++) {
      try {
        Thread.sleep(Math.min(1000L * attempt, 20_000));
      } catch (InterruptedException failure) {
        throw new IllegalStateException(failure);
      }
    }
  }

  private boolean givesUp(int attempt) {
    firstFailure = firstFailure == null ? Instant.now() : firstFailure;
    return switch (config.defect) {
      case NONE, CLOSE_BLOCKS -> false;
      case FEW_ATTEMPTS -> attempt == 10;
      case BUDGET_FROM_OPEN -> System.nanoTime() - opened > BUDGET.toNanos();
      case BUDGET_NEVER_RESETS -> Instant.now().isAfter(firstFailure.plus(BUDGET));
    };
  }

  private boolean store() {
    try {
      if (config.file != null) {
        Files.write(Path.of(config.file), batch, StandardOpenOption.CREATE,
            StandardOpenOption.APPEND, StandardOpenOption.SYNC);
        return true;
      }
      try (var socket = new Socket(config.host, config.port)) {
        socket.setSoTimeout(TIMEOUT_MILLIS);
        String command = batch.isEmpty()
            ? "SCARD records\r\n" : "SADD records \"" + String.join("\" \"", batch) + "\"\r\n";
        socket.getOutputStream().write(command.getBytes(StandardCharsets.UTF_8));
        return socket.getInputStream().read() == ':';
      }
    } catch (IOException failure) {
      return false;
    }
  }
}
