package waggle.host;

import com.fasterxml.jackson.databind.JsonNode;
import io.camunda.zeebe.exporter.api.context.Configuration;
import io.camunda.zeebe.exporter.api.context.Context;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.InstantSource;
import java.util.Objects;
import org.slf4j.Logger;

/** What an exporter is given in configure. */
final class ExporterContext implements Context {
  private final JsonNode call;
  private final Capabilities capabilities;
  private final Arguments configuration;
  private MeterRegistry meters;
  private volatile Filter filter;

  ExporterContext(JsonNode call, Capabilities capabilities) {
    this.call = call;
    this.capabilities = capabilities;
    configuration = new Arguments(call.path("exporter").asText(), call.path("args"), capabilities);
    filter = new Filter(null, capabilities);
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
    return call.path("partition").asInt();
  }

  @Override
  public String getClusterId() {
    return identity("clusterId");
  }

  @Override
  public String getPhysicalTenantId() {
    return identity("physicalTenantId");
  }

  @Override
  public String getLicenseKey() {
    return identity("licenseKey");
  }

  private String identity(String key) {
    capabilities.use("context");
    return call.path(key).textValue();
  }

  @Override
  public void setFilter(RecordFilter chosen) {
    filter = new Filter(Objects.requireNonNull(chosen, "filter"), capabilities);
  }

  Filter filter() {
    return filter;
  }

  Arguments arguments() {
    return configuration;
  }
}
