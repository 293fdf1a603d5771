package runtimes;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;

import io.camunda.zeebe.exporter.api.Exporter;
import io.camunda.zeebe.exporter.api.context.Context;
import io.camunda.zeebe.exporter.api.context.Controller;
import io.camunda.zeebe.protocol.record.Record;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.locks.LockSupport;

/** A worker posts the records, and waits after each failure in the way that the args name. */
public final class Retrying implements Exporter {
  /** The args. */
  public static final class Settings {
    public String url;
    public String way;
    public int seconds;
    public boolean slowCalls;
    public boolean slowOpen; // and the worker begins with a pause
    public boolean awaitsWorker; // until an attempt has failed
  }

  private record Line(long position, String json) {}

  private final BlockingQueue<Line> queue = new LinkedBlockingQueue<>();
  private final Semaphore attempts = new Semaphore(0);
  private volatile boolean hasFailed;
  private Settings settings;
  private Thread worker;

  @Override
  public void configure(Context context) {
    settings = context.getConfiguration().instantiate(Settings.class);
  }

  @Override
  public void open(Controller controller) {
    if (settings.slowOpen) {
      library.Pauses.connect();
    }
    var kind = settings.way.equals("virtual-thread") ? Thread.ofVirtual() : Thread.ofPlatform();
    worker = kind.start(() -> work(controller));
    if (settings.slowCalls) { // like the upkeep of a pool
      Thread.ofPlatform().daemon().start(() -> {
        while (worker.isAlive()) {
          LockSupport.parkNanos(MILLISECONDS.toNanos(100));
        }
      });
    }
  }

  @Override
  public void export(Record<?> record) {
    queue.add(new Line(record.getPosition(), record.toJson()));
    if (settings.awaitsWorker && !hasFailed) {
      attempts.acquireUninterruptibly();
    }
    if (settings.slowCalls) {
      var threads = ManagementFactory.getThreadMXBean();
      long end = threads.getCurrentThreadCpuTime() + MILLISECONDS.toNanos(8);
      while (threads.getCurrentThreadCpuTime() < end) {
        Thread.onSpinWait();
      }
    }
  }

  @Override
  public void close() {
    if (worker != null) {
      worker.interrupt();
    }
  }

  private void work(Controller controller) {
    try {
      if (settings.slowOpen) {
        pause(settings.seconds);
      }
      while (true) {
        List<Line> batch = new ArrayList<>(List.of(queue.take()));
        queue.drainTo(batch);
        while (!post(batch)) {
          hasFailed = true;
          attempts.release();
          pause(settings.seconds);
        }
        controller.updateLastExportedRecordPosition(batch.getLast().position());
        attempts.release();
      }
    } catch (InterruptedException | ExecutionException closed) {
      // The broker delivers the rest again.
    }
  }

  private void pause(int seconds) throws InterruptedException, ExecutionException {
    switch (settings.way) {
      case "sleep" -> SECONDS.sleep(seconds);
      case "latch", "virtual-thread" -> new CountDownLatch(1).await(seconds, SECONDS);
      case "future" -> new CompletableFuture<>().completeOnTimeout("", seconds, SECONDS).get();
      case "ticks" -> {
        for (int i = 0; i < 10 * seconds; i++) {
          new CountDownLatch(1).await(100, MILLISECONDS);
        }
      }
      case "executor" -> {
        try (var executor = Executors.newSingleThreadScheduledExecutor()) {
          executor.schedule(() -> "", seconds, SECONDS).get();
        }
      }
      case "library" -> library.Pauses.sleep(seconds);
      default -> throw new IllegalArgumentException(settings.way);
    }
  }

  private boolean post(List<Line> batch) {
    try {
      var request = (HttpURLConnection) URI.create(settings.url).toURL().openConnection();
      request.setDoOutput(true);
      request.setReadTimeout(30_000);
      for (Line line : batch) {
        request.getOutputStream().write((line.json() + "\n").getBytes(StandardCharsets.UTF_8));
      }
      request.getInputStream().close();
      return true;
    } catch (IOException failure) {
      return false;
    }
  }
}
