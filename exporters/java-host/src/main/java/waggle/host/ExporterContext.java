package waggle.host;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.camunda.zeebe.exporter.api.context.Configuration;
import io.camunda.zeebe.exporter.api.context.Context;
import io.camunda.zeebe.protocol.record.Record;
import io.camunda.zeebe.protocol.record.RecordType;
import io.camunda.zeebe.protocol.record.ValueType;
import io.camunda.zeebe.protocol.record.ValueTypeMapping;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.InstantSource;
import java.util.List;
import java.util.Objects;
import org.slf4j.Logger;

/** What an exporter is given in configure. */
final class ExporterContext implements Context {
  private static final List<RecordType> RECORD_TYPES =
      List.of(RecordType.EVENT, RecordType.COMMAND, RecordType.COMMAND_REJECTION);

  private final Arguments configuration;
  private final int partition;
  private MeterRegistry meters;
  private volatile RecordFilter filter;

  ExporterContext(JsonNode call) {
    configuration = new Arguments(call.path("exporter").asText(), call.path("args"));
    partition = call.path("partition").asInt();
  }

  @Override
  public synchronized MeterRegistry getMeterRegistry() {
    if (meters == null) {
      meters = new SimpleMeterRegistry();
    }
    return meters;
  }

  @Override
  public Logger getLogger() {
    return Logs.ofExporter(configuration.getId());
  }

  @Override
  public InstantSource clock() {
    return VirtualTime.system();
  }

  @Override
  public Configuration getConfiguration() {
    return configuration;
  }

  @Override
  public int getPartitionId() {
    return partition;
  }

  @Override
  public void setFilter(RecordFilter chosen) {
    filter = Objects.requireNonNull(chosen, "filter");
  }

  boolean accepts(Record<?> record) {
    return filter == null
        || filter.acceptType(record.getRecordType()) && filter.acceptValue(record.getValueType());
  }

  /** Also without a filter: a broker hands out no type that it has no class for. */
  void describeFilter(ObjectNode action) {
    ArrayNode recordTypes = action.putArray("recordTypes");
    ArrayNode valueTypes = action.putArray("valueTypes");
    for (RecordType type : RECORD_TYPES) {
      if (filter == null || filter.acceptType(type)) {
        recordTypes.add(type.value());
      }
    }
    for (ValueType type : ValueTypeMapping.getAcceptedValueTypes()) {
      if (filter == null || filter.acceptValue(type)) {
        valueTypes.add(type.value());
      }
    }
  }
}
