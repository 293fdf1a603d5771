package example;

import io.camunda.zeebe.exporter.api.context.Context;
import io.camunda.zeebe.protocol.record.ValueType;
import java.sql.SQLException;
import java.util.List;

/** A work list: a job has a row only until it ends. */
public class OpenJobsExporter extends ExactlyOnceExporter {
  @Override
  public void configure(Context context) {
    super.configure(context);
    context.setFilter(new EventFilter(ValueType.JOB));
  }

  @Override
  boolean wants(Event event) {
    return ends(event) || event.is("JOB", "CREATED", "FAILED", "RETRIES_UPDATED", "UPDATED");
  }

  @Override
  void apply(List<Event> events) throws SQLException {
    for (Event event : events) {
      if (ends(event)) {
        execute("DELETE FROM open_job WHERE job_key = ?", event.key());
      } else if (event.is("JOB", "CREATED")) {
        execute("INSERT INTO open_job VALUES (?, ?, ?, ?, ?) ON CONFLICT DO NOTHING", event.key(),
            event.number("processInstanceKey"), event.text("type"), event.number("retries"),
            event.time());
      } else {
        execute("UPDATE open_job SET retries = ?, last_error = ? WHERE job_key = ?",
            event.number("retries"), event.text("errorMessage"), event.key());
      }
    }
  }

  private static boolean ends(Event event) {
    return event.is("JOB", "COMPLETED", "CANCELED", "ERROR_THROWN");
  }
}
