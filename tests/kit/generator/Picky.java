package example;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.camunda.zeebe.exporter.api.Exporter;
import io.camunda.zeebe.exporter.api.context.Context;
import io.camunda.zeebe.exporter.api.context.Controller;
import io.camunda.zeebe.protocol.record.Record;
import io.camunda.zeebe.protocol.record.RecordType;
import io.camunda.zeebe.protocol.record.ValueType;
import io.camunda.zeebe.protocol.record.value.JobRecordValue;
import io.camunda.zeebe.protocol.record.value.VariableRecordValue;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Set;

/** Stores nothing, but fails at values that only its own code names. */
public class Picky implements Exporter, Context.RecordFilter {
  /** PARQUET is rejected. */
  public enum Format { JSON, CSV, PARQUET }

  /** A nested part of the settings. */
  public static class Output {
    public Format format = Format.JSON;
    public boolean header;
  }

  /** The args. */
  public static class Settings {
    public String defect = "none";
    public String folder;
    public String password = "";
    public int batchSize = 10;
    public boolean useTls;
    public List<String> peers = List.of("one.invalid:1", "two.invalid:1");
    public List<String> columns = List.of("key");
    public Output output = new Output();
  }

  private final ObjectMapper mapper = new ObjectMapper();
  private Settings settings;
  private Controller controller;

  @Override
  public void configure(Context context) {
    settings = context.getConfiguration().instantiate(Settings.class);
    context.setFilter(this);
    if (settings.output.format == Format.PARQUET) {
      throw new IllegalArgumentException("Parquet is not supported");
    }
  }

  @Override
  public boolean acceptType(RecordType type) {
    return type == RecordType.EVENT;
  }

  @Override
  public boolean acceptValue(ValueType type) {
    return type == ValueType.JOB || type == ValueType.VARIABLE;
  }

  @Override
  public void open(Controller controller) {
    this.controller = controller;
  }

  @Override
  public void export(Record<?> record) {
    if (settings.useTls || settings.peers.size() != 2
        || (record.getValue() instanceof JobRecordValue job && failsAtJob(job))
        || (record.getValue() instanceof VariableRecordValue variable && failsAt(variable))) {
      throw new IllegalStateException(settings.defect);
    }
    controller.updateLastExportedRecordPosition(record.getPosition());
  }

  private boolean failsAtJob(JobRecordValue job) {
    return switch (settings.defect) {
      case "all-comparisons" -> completesAllComparisons(job);
      case "impossible" -> job.getBpmnProcessId().equals("no ID has spaces")
          || job.getWorker().equals(settings.password + "!");
      case "combination" -> settings.output.header && settings.output.format == Format.CSV;
      default -> false;
    };
  }

  /** Creates a folder for each comparison that a job has met, so that one search can meet all. */
  private boolean completesAllComparisons(JobRecordValue job) {
    boolean isMet = note("nested", job.getType().startsWith("mail:")
        && job.getCustomHeaders().getOrDefault("channel", "").equals("fax"));
    isMet |= note("switch", switch (job.getElementId()) {
      case "approve" -> false;
      case "escalate" -> true;
      default -> false;
    });
    isMet |= note("set", Set.of("acme", "no tenant has spaces").contains(job.getTenantId()));
    isMet |= note("length", job.getErrorMessage().length() == 777);
    return isMet && new File(settings.folder).list().length == 4;
  }

  private boolean note(String comparison, boolean isMet) {
    if (isMet) {
      new File(settings.folder, comparison).mkdir();
    }
    return isMet;
  }

  private boolean failsAt(VariableRecordValue variable) {
    try {
      return settings.defect.equals("member") && variable.getName().equals("invoice")
          && mapper.readTree(variable.getValue()).path("total").asDouble() == 90210;
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }
}
