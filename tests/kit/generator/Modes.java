package example;

import io.camunda.zeebe.exporter.api.Exporter;
import io.camunda.zeebe.exporter.api.context.Context;
import io.camunda.zeebe.exporter.api.context.Controller;
import io.camunda.zeebe.protocol.record.Record;
import io.camunda.zeebe.protocol.record.RecordType;
import io.camunda.zeebe.protocol.record.ValueType;
import java.util.Locale;
import java.util.Set;

/** Stores nothing, but compares each of its settings in another way. */
public class Modes implements Exporter, Context.RecordFilter {
  /** The values of the setting `level`. */
  public enum Level { BRIEF, FULL }

  /** The args. */
  public static class Settings {
    public String defect = "none";
    public String folder;
    public String protocol = "plain";
    public String target = "fixed";
    public String alias = "";
    public String compression;
    public String layout = "flat";
    public String keys = "text";
    public String level = "brief";
  }

  private Settings settings;
  private String layout;
  private Controller controller;

  @Override
  public void configure(Context context) {
    settings = context.getConfiguration().instantiate(Settings.class);
    context.setFilter(this);
    layout = settings.layout;
    if (!settings.defect.contains("unchecked") && index().isEmpty()) {
      throw new IllegalArgumentException("an alias needs a name");
    }
    if (!Set.of("text", "number").contains(settings.keys) || settings.protocol.equals("other")) {
      throw new IllegalArgumentException("unknown keys or protocol");
    }
  }

  @Override
  public boolean acceptType(RecordType type) {
    return type == RecordType.EVENT;
  }

  @Override
  public boolean acceptValue(ValueType type) {
    return type == ValueType.JOB;
  }

  @Override
  public void open(Controller controller) {
    this.controller = controller;
    Level.valueOf(settings.level.toUpperCase(Locale.ROOT));
  }

  @Override
  public void export(Record<?> record) {
    String path = switch (layout) {
      case "nested" -> index() + "/" + record.getKey();
      default -> index();
    };
    if ((path + ("gzip".equals(settings.compression) ? ".gz" : "")).isEmpty()) {
      throw new IllegalStateException("the index has no name");
    }
    controller.updateLastExportedRecordPosition(record.getPosition());
  }

  /** With the default value, the second comparison does not run. */
  private String index() {
    if (settings.target.equals("fixed")) {
      return "records";
    }
    return settings.target.equals("alias") ? settings.alias : settings.target;
  }
}
