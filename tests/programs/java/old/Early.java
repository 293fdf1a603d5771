package old;

import io.camunda.zeebe.exporter.api.Exporter;
import io.camunda.zeebe.exporter.api.context.Context;
import io.camunda.zeebe.exporter.api.context.Controller;
import io.camunda.zeebe.protocol.record.Record;
import io.camunda.zeebe.protocol.record.value.JobRecordValue;
import java.time.Duration;
import org.slf4j.Logger;

/** Is compiled against API 8.0, and acknowledges from a timer. */
public final class Early implements Exporter {
  private Logger logger;
  private Controller controller;

  @Override
  public void configure(Context context) {
    logger = context.getLogger();
  }

  @Override
  public void open(Controller given) {
    controller = given;
  }

  @Override
  public void export(Record<?> record) {
    if (record.getValue() instanceof JobRecordValue job) {
      logger.warn("job with {} retries", job.getRetries());
    }
    long position = record.getPosition();
    controller.scheduleCancellableTask(
        Duration.ofMillis(10), () -> controller.updateLastExportedRecordPosition(position));
  }
}
