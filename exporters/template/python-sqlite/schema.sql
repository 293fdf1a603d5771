-- One row for each job. `state` and `position` are those of its latest event.
CREATE TABLE jobs (
  key          INTEGER PRIMARY KEY,
  instance_key INTEGER NOT NULL,
  state        TEXT    NOT NULL,
  position     INTEGER NOT NULL
);
