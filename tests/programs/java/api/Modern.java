package api;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.camunda.zeebe.exporter.api.Exporter;
import io.camunda.zeebe.exporter.api.ExporterException;
import io.camunda.zeebe.exporter.api.context.Context;
import io.camunda.zeebe.exporter.api.context.Controller;
import io.camunda.zeebe.exporter.api.context.StrictConfiguration;
import io.camunda.zeebe.protocol.record.Record;
import io.camunda.zeebe.protocol.record.RecordType;
import io.camunda.zeebe.protocol.record.ValueType;
import io.camunda.zeebe.protocol.record.intent.Intent;
import io.camunda.zeebe.protocol.record.intent.JobIntent;
import io.camunda.zeebe.protocol.record.value.ProcessInstanceRecordValue;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;

/** Is compiled against the newest API, and uses the part of it that its args name. */
public final class Modern implements Exporter {
  private static final long ODD_EVENT_AT = 20; // records

  private Context context;
  private Controller controller;
  private String use;
  private String folder;
  private long records;
  private long lastPosition;
  private int opens;

  /** Its args. */
  public static class Settings {
    public String use = "";
    public Settings inner;
    public boolean onlyJobs;

    /** A card must set it, because it uses a JVM for several runs. */
    public String folder = System.getenv("WAGGLE_RUN_FOLDER");
  }

  /** The same, where unknown keys are errors. */
  @StrictConfiguration
  public static final class StrictSettings extends Settings {}

  private static class EventFilter implements Context.RecordFilter {
    @Override
    public boolean acceptType(RecordType type) {
      return type == RecordType.EVENT;
    }

    @Override
    public boolean acceptValue(ValueType type) {
      return true;
    }
  }

  private static final class JobFilter extends EventFilter {
    @Override
    public boolean acceptValue(ValueType type) {
      return type == ValueType.JOB;
    }
  }

  private static final class IntentFilter extends EventFilter {
    @Override
    public boolean acceptIntent(Intent intent) {
      return intent == JobIntent.CREATED;
    }
  }

  private static final class ValueFilter extends EventFilter {
    @Override
    public boolean acceptRecord(Record<?> record) {
      return record.getValue() instanceof ProcessInstanceRecordValue value
          && value.getBpmnElementType().name().equals("PROCESS");
    }
  }

  @Override
  public void configure(Context given) {
    context = given;
    Settings settings = context.getConfiguration().instantiate(Settings.class);
    use = settings.use;
    folder = settings.folder;
    if (settings.onlyJobs) {
      context.setFilter(new JobFilter());
    }
    switch (use) {
      case "intent" -> context.setFilter(new IntentFilter());
      case "strict-intent" -> {
        context.getConfiguration().instantiate(StrictSettings.class);
        context.setFilter(new IntentFilter());
      }
      case "record" -> context.setFilter(new ValueFilter());
      case "strict" -> context.getConfiguration().instantiate(StrictSettings.class);
      case "constant" -> note("constant " + ValueType.RESOURCE);
      case "patch" -> note("constant " + ValueType.MULTI_INSTANCE);
      case "library" -> note(library.Greeting.text());
      case "context" -> note(context.getPhysicalTenantId() + " " + context.getClusterId() + " "
          + context.getLicenseKey());
      default -> context.getLogger().debug("configured");
    }
  }

  @Override
  public void open(Controller given) {
    controller = given;
    note("open " + ++opens + " at " + controller.getLastExportedRecordPosition());
    switch (use) {
      case "timer" -> controller.scheduleCancellableTask(Duration.ofSeconds(1), this::clusterId);
      case "executor" ->
          Executors.newScheduledThreadPool(1).schedule(this::clusterId, 1, TimeUnit.SECONDS);
      case "tries" -> {
        try {
          clusterId();
        } catch (NoSuchMethodError old) {
          context.getLogger().warn("going on without a cluster ID", old);
        }
      }
      case "replay" -> {
        if (opens == 2) {
          note("replay " + controller.requestReplay(-1));
        }
      }
      default -> context.getLogger().debug("opened");
    }
  }

  private void clusterId() {
    note(context.getClusterId());
  }

  @Override
  public void export(Record<?> record) {
    if (++records == ODD_EVENT_AT && (use.equals("reopen") || use.equals("replay"))) {
      throw new ExporterException("out of step", ExporterException.Compensation.REOPEN);
    }
    if (use.equals("getter") && record.getValue() instanceof ProcessInstanceRecordValue value) {
      note("path " + value.getElementInstancePath());
    }
    append("records", (use.equals("jackson") ? Mapper.text(record) : record.toJson()) + "\n");
    lastPosition = record.getPosition();
    controller.updateLastExportedRecordPosition(lastPosition);
  }

  @Override
  public void purge() throws IOException {
    if (!use.equals("keeps-data")) {
      Files.writeString(file("records"), "");
    }
  }

  @Override
  public void close() {
    note("close");
  }

  private static final class Mapper {
    private static final ObjectMapper MAPPER = new ObjectMapper();

    static String text(Record<?> record) {
      return MAPPER.valueToTree(record).toString();
    }
  }

  private Path file(String name) {
    return Path.of(folder, context.getConfiguration().getId() + "." + name);
  }

  private void note(String line) {
    append("notes", line + "\n");
  }

  private void append(String name, String text) {
    try {
      Files.writeString(file(name), text, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }
}
