package waggle.host;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

/** The JSON of the line protocol. */
final class Json {
  // Whatever the log holds has to reach the exporter.
  private static final StreamReadConstraints NO_LIMITS = StreamReadConstraints.builder()
      .maxStringLength(Integer.MAX_VALUE)
      .maxNameLength(Integer.MAX_VALUE)
      .maxNestingDepth(Integer.MAX_VALUE)
      .build();

  static final ObjectMapper MAPPER =
      new ObjectMapper(JsonFactory.builder().streamReadConstraints(NO_LIMITS).build());

  private Json() {}

  static ObjectNode action(ArrayNode actions, String name) {
    return actions.addObject().put("do", name);
  }
}
