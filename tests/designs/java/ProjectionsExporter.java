package example;

import java.sql.SQLException;
import java.util.List;

/** The current state of definitions, instances, variables and incidents, for a monitor. */
public class ProjectionsExporter extends ExactlyOnceExporter {
  @Override
  boolean wants(Event event) {
    return event.is("PROCESS", "CREATED")
        || (event.startsOrEndsElement() && event.isAboutProcess())
        || event.is("VARIABLE", "CREATED", "UPDATED")
        || event.is("INCIDENT", "CREATED", "RESOLVED");
  }

  @Override
  void apply(List<Event> events) throws SQLException {
    for (Event event : events) {
      switch (event.valueType()) {
        case "PROCESS" -> storeDefinition(event);
        case "PROCESS_INSTANCE" -> storeInstance(event);
        case "VARIABLE" -> storeVariable(event);
        default -> storeIncident(event);
      }
    }
  }

  /** Every partition reports it, so the row has only what they agree on. */
  private void storeDefinition(Event event) throws SQLException {
    execute("INSERT INTO definition VALUES (?, ?, ?) ON CONFLICT DO NOTHING",
        event.number("processDefinitionKey"), event.text("bpmnProcessId"), event.number("version"));
  }

  private void storeInstance(Event event) throws SQLException {
    boolean starts = event.intent().equals("ELEMENT_ACTIVATED");
    String ending = event.intent().equals("ELEMENT_COMPLETED") ? "completed" : "cancelled";
    execute("INSERT INTO instance VALUES (?, ?, ?, ?, ?) ON CONFLICT (id)"
            + " DO UPDATE SET state = excluded.state, end_date = excluded.end_date",
        event.key(), event.number("processDefinitionKey"), starts ? "active" : ending,
        starts ? event.time() : null, starts ? null : event.time());
  }

  private void storeVariable(Event event) throws SQLException {
    execute("INSERT INTO variable VALUES (?, ?, ?, ?, ?) ON CONFLICT (id)"
            + " DO UPDATE SET value = excluded.value",
        event.key(), event.number("processInstanceKey"), event.number("scopeKey"),
        event.text("name"), event.text("value"));
  }

  private void storeIncident(Event event) throws SQLException {
    execute("INSERT INTO incident VALUES (?, ?, ?, ?, ?) ON CONFLICT (id)"
            + " DO UPDATE SET resolved = excluded.resolved",
        event.key(), event.number("processInstanceKey"), event.text("errorType"),
        event.text("errorMessage"), event.intent().equals("RESOLVED"));
  }
}
