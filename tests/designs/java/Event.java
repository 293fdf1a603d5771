package example;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.camunda.zeebe.protocol.record.Record;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.util.List;

/** A copy of a record that stays valid after `export`. */
record Event(int partition, long position, long key, long timestamp, String recordType,
    String valueType, String intent, JsonNode value, String json) {
  static final ObjectMapper JSON = new ObjectMapper();
  private static final long LATEST = Instant.parse("9999-01-01T00:00:00Z").toEpochMilli();

  static Event of(Record<?> record) {
    String json = record.toJson();
    try {
      JsonNode tree = JSON.readTree(json);
      return new Event(record.getPartitionId(), record.getPosition(), record.getKey(),
          record.getTimestamp(), tree.path("recordType").asText(), tree.path("valueType").asText(),
          tree.path("intent").asText(), tree.path("value"), json);
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }

  boolean isEvent() {
    return recordType.equals("EVENT");
  }

  boolean is(String type, String... intents) {
    return isEvent() && valueType.equals(type) && List.of(intents).contains(intent);
  }

  boolean startsOrEndsElement() {
    return is("PROCESS_INSTANCE", "ELEMENT_ACTIVATED", "ELEMENT_COMPLETED", "ELEMENT_TERMINATED");
  }

  boolean isAboutProcess() {
    return text("bpmnElementType").equals("PROCESS");
  }

  long number(String field) {
    return value.path(field).asLong(-1);
  }

  /** Without NUL, which PostgreSQL rejects. */
  String text(String field) {
    return value.path(field).asText("").replace('\0', ' ');
  }

  /** Short enough for an index. */
  String name(String field) {
    int[] codePoints = text(field).codePoints().limit(255).toArray();
    return new String(codePoints, 0, codePoints.length);
  }

  /** Within the range of SQL and RFC 3339. */
  OffsetDateTime time() {
    return Instant.ofEpochMilli(Math.clamp(timestamp, 0L, LATEST)).atOffset(ZoneOffset.UTC);
  }
}
