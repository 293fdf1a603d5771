package example;

import io.camunda.zeebe.exporter.api.Exporter;
import io.camunda.zeebe.exporter.api.context.Context;
import io.camunda.zeebe.exporter.api.context.Controller;
import io.camunda.zeebe.protocol.record.Record;
import java.time.Duration;
import java.util.TreeMap;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.exceptions.JedisException;

/** Writes each record to a field of a Redis hash, in a pipeline, and checks every reply. */
public class JedisExporter implements Exporter {
  private static final int BATCH = 50;
  private static final int TIMEOUT_MILLIS = 2000;

  /** The args. */
  public static class Config {
    public String host;
    public int port;
  }

  private final TreeMap<Long, String> batch = new TreeMap<>();
  private Context context;
  private Config config;
  private Controller controller;
  private Jedis client;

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
    batch.put(record.getPosition(), record.toJson());
    if (batch.size() >= BATCH) {
      flush();
    }
  }

  @Override
  public void close() {
    disconnect();
  }

  private void tick() {
    try {
      flush();
    } catch (JedisException failure) {
      context.getLogger().warn("Flush failed", failure);
    }
    controller.scheduleCancellableTask(Duration.ofSeconds(1), this::tick);
  }

  private void flush() {
    if (batch.isEmpty()) {
      return;
    }
    try {
      write();
    } catch (JedisException failure) {
      disconnect();
      throw failure;
    }
    controller.updateLastExportedRecordPosition(batch.lastKey());
    batch.clear();
  }

  private void write() {
    if (client == null) {
      client = new Jedis(config.host, config.port, TIMEOUT_MILLIS);
    }
    var pipeline = client.pipelined();
    String key = "records:" + context.getPartitionId();
    batch.forEach((position, json) -> pipeline.hset(key, position.toString(), json));
    for (Object reply : pipeline.syncAndReturnAll()) {
      if (reply instanceof JedisException failure) {
        throw failure;
      }
    }
  }

  private void disconnect() {
    try (Jedis closed = client) {
      client = null;
    } catch (JedisException failure) {
      context.getLogger().debug("Close failed", failure);
    }
  }
}
