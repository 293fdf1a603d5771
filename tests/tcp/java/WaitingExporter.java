package example;

import io.camunda.zeebe.exporter.api.Exporter;
import io.camunda.zeebe.exporter.api.context.Context;
import io.camunda.zeebe.exporter.api.context.Controller;
import io.camunda.zeebe.protocol.record.Record;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** Stores positions in Redis once a second. Its args choose how it waits. */
public final class WaitingExporter implements Exporter {
  /** What close does about records that it cannot store. */
  public enum Close { RETURNS, HANGS, RETRIES }

  /** The args. */
  public static class Config {
    public int port;
    public String key = "records";
    public int timeoutSeconds;
    public boolean keepAlive;
    public boolean inBackground;
    public boolean isVirtual;
    public Close close = Close.RETURNS;
  }

  private final Queue<Long> positions = new ConcurrentLinkedQueue<>();
  private ExecutorService writer;
  private Config config;
  private Controller controller;
  private int partition;

  @Override
  public void configure(Context context) {
    config = context.getConfiguration().instantiate(Config.class);
    partition = context.getPartitionId();
    writer = Executors.newSingleThreadExecutor(
        config.isVirtual ? Thread.ofVirtual().factory() : Executors.defaultThreadFactory());
  }

  @Override
  public void open(Controller given) {
    controller = given;
    tick();
  }

  @Override
  public void export(Record<?> record) {
    positions.add(record.getPosition());
  }

  @Override
  public void close() {
    writer.shutdownNow();
    try {
      while (config.close != Close.RETURNS && !store()) {
        if (config.close == Close.HANGS) {
          new CountDownLatch(1).await();
        }
        Thread.sleep(100);
      }
    } catch (InterruptedException failure) {
      Thread.currentThread().interrupt();
    }
  }

  private void tick() {
    if (config.inBackground) {
      writer.execute(this::store);
    } else {
      store();
    }
    controller.scheduleCancellableTask(Duration.ofSeconds(1), this::tick);
  }

  private boolean store() {
    List<Long> batch = List.copyOf(positions);
    if (batch.isEmpty()) {
      return true;
    }
    var command = new StringBuilder("*" + (batch.size() + 2) + "\r\n");
    command.append(word("SADD")).append(word(config.key));
    batch.forEach(position -> command.append(word(partition + " " + position)));
    try (var socket = new Socket("127.0.0.1", config.port)) {
      socket.setSoTimeout(config.timeoutSeconds * 1000);
      socket.setKeepAlive(config.keepAlive);
      socket.getOutputStream().write(command.toString().getBytes(StandardCharsets.UTF_8));
      if (socket.getInputStream().read() != ':') {
        return false;
      }
    } catch (IOException failure) {
      return false;
    }
    batch.forEach(position -> positions.remove());
    controller.updateLastExportedRecordPosition(batch.getLast());
    return true;
  }

  private static String word(String text) {
    return "$" + text.length() + "\r\n" + text + "\r\n";
  }
}
