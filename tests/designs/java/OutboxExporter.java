package example;

import com.fasterxml.jackson.databind.JsonNode;
import java.nio.charset.StandardCharsets;
import java.sql.SQLException;
import java.util.List;
import java.util.Locale;
import java.util.UUID;

/** CloudEvents in an outbox table. A relay would publish them and set `published_at`. */
public class OutboxExporter extends SqlExporter {
  @Override
  boolean wants(Event event) {
    return event.isEvent() && !event.valueType().equals("JOB_BATCH");
  }

  @Override
  void write(List<Event> events) throws SQLException {
    try (var insert = connection.prepareStatement("INSERT INTO outbox (event_id, type, payload)"
        + " VALUES (?, ?, ?::json) ON CONFLICT (event_id) DO NOTHING")) {
      for (Event event : events) {
        String origin = event.partition() + "/" + event.position();
        UUID id = UUID.nameUUIDFromBytes(origin.getBytes(StandardCharsets.UTF_8));
        String type = String.join(".", "com.example.workflow", event.valueType(), event.intent())
            .toLowerCase(Locale.ROOT);
        JsonNode envelope = Event.JSON.createObjectNode()
            .put("specversion", "1.0")
            .put("id", id.toString())
            .put("source", "/zeebe/partitions/" + event.partition())
            .put("type", type)
            .put("subject", Long.toString(event.key()))
            .put("time", event.time().toInstant().toString())
            .put("datacontenttype", "application/json")
            .set("data", event.value());
        insert.setObject(1, id);
        insert.setString(2, type);
        insert.setString(3, envelope.toString());
        insert.addBatch();
      }
      insert.executeBatch();
    }
  }
}
