package example;

import io.camunda.zeebe.exporter.api.Exporter;
import io.camunda.zeebe.exporter.api.ExporterException;
import io.camunda.zeebe.exporter.api.context.Context;
import io.camunda.zeebe.exporter.api.context.Controller;
import io.camunda.zeebe.protocol.record.Record;
import io.lettuce.core.ClientOptions;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisException;
import io.lettuce.core.RedisURI;
import io.lettuce.core.ScriptOutputType;
import io.lettuce.core.api.StatefulRedisConnection;
import io.lettuce.core.api.sync.RedisCommands;
import io.lettuce.core.codec.ByteArrayCodec;
import io.lettuce.core.codec.RedisCodec;
import io.lettuce.core.codec.StringCodec;
import io.lettuce.core.resource.ClientResources;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * Events as Protobuf in one Redis stream per partition and value type, with positions as IDs.
 *
 * <p>Its one defect is deliberate: it never shuts down its ClientResources, whose timer thread
 * therefore outlives `close`.
 */
public class LettuceExporter implements Exporter {
  private static final int BATCH_SIZE = 250;
  private static final Duration FLUSH_INTERVAL = Duration.ofMillis(500);
  private static final Duration TIMEOUT = Duration.ofSeconds(5);
  // A pipeline would continue after an error, and leave a gap that no retry can fill.
  private static final String APPEND =
      """
      for i, stream in ipairs(KEYS) do
        local reply = redis.pcall('XADD', stream, ARGV[2 * i - 1], 'record', ARGV[2 * i])
        if reply.err and not string.find(reply.err, 'equal or smaller') then return reply end
      end
      return #KEYS
      """;

  private final NavigableMap<Long, Event> batch = new TreeMap<>();
  private Context context;
  private Controller controller;
  private String url;
  private RedisClient client;
  private StatefulRedisConnection<String, byte[]> connection;

  @Override
  public void configure(Context context) {
    this.context = context;
    url = context.getConfiguration().instantiate(Config.class).url;
  }

  @Override
  public void open(Controller controller) {
    this.controller = controller;
    controller.scheduleCancellableTask(FLUSH_INTERVAL, this::flushOnTimer);
  }

  @Override
  public void export(Record<?> record) {
    if (batch.size() >= BATCH_SIZE) {
      flush();
    }
    batch.put(record.getPosition(), Event.of(record));
  }

  @Override
  public void close() {
    disconnect();
    if (client != null) {
      client.shutdown();
      client = null;
    }
  }

  @Override
  public void purge() {
    try {
      commands().keys(streamName("*")).forEach(commands()::del);
    } finally {
      close();
    }
  }

  private void flushOnTimer() {
    try {
      flush();
    } catch (ExporterException failure) {
      context.getLogger().warn("{} records are not stored yet", batch.size(), failure);
    }
    controller.scheduleCancellableTask(FLUSH_INTERVAL, this::flushOnTimer);
  }

  private void flush() {
    if (batch.isEmpty()) {
      return;
    }
    try {
      send();
    } catch (IOException | RedisException failure) {
      disconnect();
      throw new ExporterException("Cannot store the batch", failure);
    }
    controller.updateLastExportedRecordPosition(batch.lastKey());
    batch.clear();
  }

  private void send() throws IOException {
    var streams = new ArrayList<String>();
    var entries = new ArrayList<byte[]>();
    for (Event event : batch.values()) {
      if (event.isEvent()) {
        streams.add(streamName(event.valueType()));
        entries.add((event.position() + "-1").getBytes(StandardCharsets.UTF_8));
        entries.add(Protobuf.encode(event));
      }
    }
    if (!streams.isEmpty()) {
      String[] keys = streams.toArray(String[]::new);
      commands().eval(APPEND, ScriptOutputType.INTEGER, keys, entries.toArray(byte[][]::new));
    }
  }

  private String streamName(String valueType) {
    return "zeebe:" + context.getPartitionId() + ":" + valueType;
  }

  private RedisCommands<String, byte[]> commands() {
    if (client == null) {
      RedisURI address = RedisURI.create(url);
      address.setTimeout(TIMEOUT);
      client = RedisClient.create(ClientResources.create(), address);
      client.setOptions(ClientOptions.builder().autoReconnect(false).build());
    }
    if (connection == null) {
      connection = client.connect(RedisCodec.of(StringCodec.UTF8, ByteArrayCodec.INSTANCE));
    }
    return connection.sync();
  }

  private void disconnect() {
    if (connection != null) {
      connection.close();
      connection = null;
    }
  }
}
