package example;

import io.camunda.zeebe.exporter.api.Exporter;
import io.camunda.zeebe.exporter.api.ExporterException;
import io.camunda.zeebe.exporter.api.context.Context;
import io.camunda.zeebe.exporter.api.context.Controller;
import io.camunda.zeebe.protocol.record.Record;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** A thread takes records from a bounded queue, sends them in order, and acknowledges them. */
public abstract class BackgroundExporter implements Exporter {
  private static final int BATCH = 200;
  private static final int BATCH_CHARACTERS = 1 << 20;
  private static final int PAUSE_MILLIS = 50;

  Context context;
  Config config;
  private final BlockingQueue<Event> queue = new LinkedBlockingQueue<>(5000);
  private CountDownLatch closing;
  private Thread sender;
  private long wanted;

  abstract boolean wants(Event event);

  /** Connects if necessary, and returns once the server has confirmed all events. */
  abstract void send(List<Event> events)
      throws IOException, ExecutionException, InterruptedException;

  abstract void disconnect();

  @Override
  public void configure(Context context) {
    this.context = context;
    config = context.getConfiguration().instantiate(Config.class);
  }

  @Override
  public void open(Controller controller) {
    queue.clear();
    closing = new CountDownLatch(1);
    sender = new Thread(() -> run(controller), "sender-" + context.getPartitionId());
    sender.setDaemon(true);
    sender.start();
  }

  @Override
  public void export(Record<?> record) {
    if (!queue.offer(Event.of(record))) {
      throw new ExporterException("The queue is full");
    }
  }

  @Override
  public void close() {
    if (sender == null) {
      return;
    }
    closing.countDown();
    try {
      sender.join(); // the client's timeouts limit the wait
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  private void run(Controller controller) {
    try {
      while (closing.getCount() > 0) {
        var batch = new ArrayList<Event>();
        long position = fill(batch);
        if (position >= 0 && (batch.isEmpty() || deliver(batch))) {
          controller.updateLastExportedRecordPosition(position);
        }
      }
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    } finally {
      tryDisconnect();
    }
  }

  /** Returns the last position that it took, even of an ignored record, or else -1. */
  private long fill(List<Event> batch) throws InterruptedException {
    long position = -1;
    long characters = 0;
    Event event = queue.poll(PAUSE_MILLIS, TimeUnit.MILLISECONDS);
    while (event != null) {
      position = event.position();
      characters += event.json().length();
      if (wants(event) && !config.drops(++wanted)) {
        batch.add(event);
      }
      event = batch.size() < BATCH && characters < BATCH_CHARACTERS ? queue.poll() : null;
    }
    return position;
  }

  /** Gives up only when the exporter is closed. */
  private boolean deliver(List<Event> batch) throws InterruptedException {
    do {
      try {
        send(batch);
        return true;
      } catch (IOException | ExecutionException | RuntimeException failure) {
        context.getLogger().warn("Sending failed", failure);
        tryDisconnect();
      }
    } while (!closing.await(PAUSE_MILLIS, TimeUnit.MILLISECONDS));
    return false;
  }

  private void tryDisconnect() {
    try {
      disconnect();
    } catch (RuntimeException failure) {
      context.getLogger().debug("Close failed", failure);
    }
  }
}
