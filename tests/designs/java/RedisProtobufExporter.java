package example;

import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import redis.clients.jedis.Jedis;

/** Events as Protobuf in one stream per partition. Positions are IDs, so Redis rejects repeats. */
public class RedisProtobufExporter extends BackgroundExporter {
  // A pipeline would continue after an error, and leave a gap that no retry can fill.
  private static final String APPEND =
      """
      for i = 1, #ARGV, 2 do
        local reply = redis.pcall('XADD', KEYS[1], ARGV[i], 'data', ARGV[i + 1])
        if reply.err and not string.find(reply.err, 'equal or smaller') then return reply end
      end
      """;

  private Jedis client;

  @Override
  boolean wants(Event event) {
    return event.isEvent();
  }

  @Override
  void send(List<Event> events) throws IOException {
    if (client == null) {
      client = new Jedis(URI.create(config.url), 2000);
    }
    var entries = new ArrayList<byte[]>();
    for (Event event : events) {
      entries.add(bytes(event.position() + "-1"));
      entries.add(Protobuf.encode(event));
    }
    client.eval(bytes(APPEND), List.of(bytes("events:" + context.getPartitionId())), entries);
  }

  @Override
  void disconnect() {
    try (Jedis closed = client) {
      client = null;
    }
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }
}
