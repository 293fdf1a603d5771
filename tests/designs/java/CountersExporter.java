package example;

import java.sql.SQLException;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;

/** Daily totals for a heat map of each process. All partitions add to the same rows. */
public class CountersExporter extends ExactlyOnceExporter {
  private record Cell(LocalDate day, String process, String element) {}

  @Override
  boolean wants(Event event) {
    return event.startsOrEndsElement();
  }

  @Override
  void apply(List<Event> events) throws SQLException {
    // A fixed order of rows prevents deadlocks between partitions.
    var cells = new TreeMap<Cell, List<String>>(
        Comparator.comparing(Cell::day).thenComparing(Cell::process).thenComparing(Cell::element));
    for (Event event : events) {
      LocalDate day = event.time().toLocalDate();
      var cell = new Cell(day, event.name("bpmnProcessId"), event.name("elementId"));
      cells.computeIfAbsent(cell, key -> new ArrayList<>()).add(event.intent());
    }
    for (var entry : cells.entrySet()) {
      Cell cell = entry.getKey();
      execute("INSERT INTO element_statistics AS s VALUES (?, ?, ?, ?, ?, ?)"
              + " ON CONFLICT (day, process_id, element_id) DO UPDATE"
              + " SET started = s.started + excluded.started,"
              + " finished = s.finished + excluded.finished,"
              + " cancelled = s.cancelled + excluded.cancelled",
          cell.day(), cell.process(), cell.element(),
          Collections.frequency(entry.getValue(), "ELEMENT_ACTIVATED"),
          Collections.frequency(entry.getValue(), "ELEMENT_COMPLETED"),
          Collections.frequency(entry.getValue(), "ELEMENT_TERMINATED"));
    }
  }
}
