-- One row for each job. `state` and `position` are those of its latest event.
CREATE TABLE jobs (
  key          bigint PRIMARY KEY,
  instance_key bigint NOT NULL,
  state        text   NOT NULL,
  position     bigint NOT NULL
);
