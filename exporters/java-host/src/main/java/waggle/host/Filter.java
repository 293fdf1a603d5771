package waggle.host;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.camunda.zeebe.exporter.api.context.Context.RecordFilter;
import io.camunda.zeebe.protocol.record.Record;
import io.camunda.zeebe.protocol.record.RecordType;
import io.camunda.zeebe.protocol.record.ValueType;
import io.camunda.zeebe.protocol.record.ValueTypeMapping;
import io.camunda.zeebe.protocol.record.intent.Intent;
import java.util.List;

/** An exporter's record filter, of which a broker asks only the methods that its version has. */
final class Filter {
  private static final List<RecordType> RECORD_TYPES =
      List.of(RecordType.EVENT, RecordType.COMMAND, RecordType.COMMAND_REJECTION);

  private final RecordFilter filter; // null accepts everything
  private final boolean asksIntent;
  private final boolean asksRecord;

  Filter(RecordFilter filter, Capabilities capabilities) {
    this.filter = filter;
    asksIntent = filter != null && Capabilities.overrides(filter, "acceptIntent", Intent.class)
        && capabilities.use("acceptIntent");
    asksRecord = filter != null && Capabilities.overrides(filter, "acceptRecord", Record.class)
        && capabilities.use("acceptRecord");
  }

  boolean asksRecord() {
    return asksRecord;
  }

  boolean acceptsMetadata(Record<?> record) {
    return filter == null
        || filter.acceptType(record.getRecordType()) && filter.acceptValue(record.getValueType())
            && (!asksIntent || filter.acceptIntent(record.getIntent()));
  }

  boolean acceptsRecord(Record<?> record) {
    return !asksRecord || filter.acceptRecord(record);
  }

  /** Also without a filter: a broker hands out no type that it has no class for. */
  void describe(ObjectNode action) {
    ArrayNode recordTypes = action.putArray("recordTypes");
    for (RecordType type : RECORD_TYPES) {
      if (filter == null || filter.acceptType(type)) {
        recordTypes.add(type.value());
      }
    }
    ArrayNode valueTypes = action.putArray("valueTypes");
    ObjectNode intents = asksIntent ? action.putObject("intents") : null;
    for (ValueType type : ValueTypeMapping.getAcceptedValueTypes()) {
      if (filter == null || filter.acceptValue(type)) {
        valueTypes.add(type.value());
        if (asksIntent) {
          describeIntents(type, intents.putArray(Short.toString(type.value())));
        }
      }
    }
  }

  private void describeIntents(ValueType type, ArrayNode accepted) {
    for (Intent intent : ValueTypeMapping.get(type).getIntentClass().getEnumConstants()) {
      if (filter.acceptIntent(intent)) {
        accepted.add(intent.value());
      }
    }
  }
}
