-- One row for each event. An event that is delivered again replaces its row.
CREATE TABLE events (
  partition_id INTEGER NOT NULL,
  position     INTEGER NOT NULL,
  json         TEXT    NOT NULL,
  PRIMARY KEY (partition_id, position)
);
