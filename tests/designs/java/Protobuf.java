package example;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.NullValue;
import com.google.protobuf.Struct;
import com.google.protobuf.Value;
import java.io.ByteArrayOutputStream;
import java.io.IOException;

/** Encodes a record as a message with its metadata in field 1 and its value in field 2. */
final class Protobuf {
  private static final double EXACT_LIMIT = 0x1p53;

  private Protobuf() {}

  static byte[] encode(Event event) throws IOException {
    var bytes = new ByteArrayOutputStream();
    var out = CodedOutputStream.newInstance(bytes);
    out.writeByteArray(1, metadata(event));
    out.writeMessage(2, struct(event.value()));
    out.flush();
    return bytes.toByteArray();
  }

  private static byte[] metadata(Event event) throws IOException {
    var bytes = new ByteArrayOutputStream();
    var out = CodedOutputStream.newInstance(bytes);
    out.writeInt32(1, event.partition());
    out.writeInt64(2, event.position());
    out.writeInt64(3, event.key());
    out.writeInt64(4, event.timestamp());
    out.writeString(5, event.recordType());
    out.writeString(6, event.valueType());
    out.writeString(7, event.intent());
    out.flush();
    return bytes.toByteArray();
  }

  private static Struct struct(JsonNode node) {
    var struct = Struct.newBuilder();
    node.properties().forEach(field -> struct.putFields(field.getKey(), value(field.getValue())));
    return struct.build();
  }

  /** A number that a double might round becomes a string. */
  private static Value value(JsonNode node) {
    var value = Value.newBuilder();
    if (node.isObject()) {
      value.setStructValue(struct(node));
    } else if (node.isArray()) {
      var list = value.getListValueBuilder();
      node.forEach(element -> list.addValues(value(element)));
    } else if (node.isNull()) {
      value.setNullValue(NullValue.NULL_VALUE);
    } else if (node.isBoolean()) {
      value.setBoolValue(node.asBoolean());
    } else if (node.isNumber() && Math.abs(node.asDouble()) < EXACT_LIMIT) {
      value.setNumberValue(node.asDouble());
    } else {
      value.setStringValue(node.asText());
    }
    return value.build();
  }
}
