package waggle.host;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import io.camunda.zeebe.exporter.api.Exporter;
import io.camunda.zeebe.exporter.api.ExporterException;
import io.camunda.zeebe.protocol.record.Record;
import java.util.function.Consumer;

/** One exporter of one partition. Only one thread at a time comes here. */
final class Instance {
  static final long ALARM_TIMER = 0; // those of the controller count from 1

  private final JarLoader loader;
  private final Exporter exporter;
  private final Capabilities capabilities;
  private final ExporterContext context;
  private final ExporterController controller = new ExporterController();
  private final ArrayNode actions = Json.MAPPER.createArrayNode();
  private boolean isOpen;
  private boolean needsClose; // also after an open that has failed
  private long accepted = -1;
  private long armedFor = Alarms.NEVER;

  Instance(JarLoader loader, JsonNode call) throws Exception {
    this.loader = loader;
    Feedback.begin(call.path("scenario").asText());
    enter();
    exporter = loader.newExporter(call.path("className").asText());
    capabilities = new Capabilities(call);
    context = new ExporterContext(call, capabilities);
    exporter.configure(context);
    context.arguments().endConfigure(actions);
    context.filter().describe(Json.action(actions, "filter"));
  }

  void describeFeatures(ArrayNode features) {
    if (Capabilities.overrides(exporter, "purge")) {
      features.add("purge");
    }
    if (context.filter().asksRecord()) {
      features.add("acceptRecord");
    }
  }

  /** Older APIs have no compensation to ask for. */
  boolean asksToReopen(Throwable failure) {
    return capabilities.has("reopen") && failure instanceof ExporterException exception
        && exception.getCompensation() == ExporterException.Compensation.REOPEN;
  }

  ExporterController controller() {
    return controller;
  }

  Exporter exporter() {
    return exporter;
  }

  int partition() {
    return context.getPartitionId();
  }

  void enter() {
    Thread.currentThread().setContextClassLoader(loader.life());
  }

  void open(long position, byte[] metadata) {
    controller.reset(position, metadata);
    accepted = -1;
    armedFor = Alarms.NEVER;
    needsClose = true;
    exporter.open(controller);
    isOpen = true;
  }

  /** A record that the other filter methods reject by now is skipped in export. */
  boolean accepts(Record<?> record) {
    return !context.filter().acceptsMetadata(record) || context.filter().acceptsRecord(record);
  }

  void purge() throws Exception {
    exporter.purge();
  }

  void export(Record<?> record, Consumer<Record<?>> delivery) {
    long position = record.getPosition();
    if (context.filter().acceptsMetadata(record)) {
      delivery.accept(record);
      accepted = position;
      return;
    }
    // Its filter has narrowed since configure. A broker moves past such a record if none waits.
    Json.action(actions, "skip").put("position", position);
    if (controller.getLastExportedRecordPosition() >= accepted) {
      controller.advance(position, null);
    }
  }

  void timer(long timer) {
    if (timer == ALARM_TIMER) {
      Alarms.reach(armedFor);
      armedFor = Alarms.NEVER;
    } else {
      controller.run(timer);
    }
  }

  void close() {
    isOpen = false;
    exporter.close();
    needsClose = false;
  }

  /** Ends its threads after an imitated kill. */
  void abandon() {
    try {
      enter();
      if (needsClose) {
        close();
      }
    } catch (Throwable expected) {
      // Its sink is gone.
    }
  }

  void drainTo(ArrayNode answer) {
    answer.addAll(actions);
    actions.removeAll();
    capabilities.drainTo(answer);
    controller.drainTo(answer, isOpen);
    long next = Alarms.next();
    if (isOpen && next < armedFor) {
      armedFor = next;
      Json.action(answer, "schedule").put("timer", ALARM_TIMER)
          .put("delayNs", Math.max(0, next - Alarms.nanos()));
    }
  }
}
