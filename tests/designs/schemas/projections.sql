CREATE TABLE definition (id bigint PRIMARY KEY, bpmn_id text, version bigint);
CREATE TABLE instance (
  id bigint PRIMARY KEY, definition_id bigint, state text, start_date timestamptz,
  end_date timestamptz);
CREATE TABLE variable (
  id bigint PRIMARY KEY, instance_id bigint, scope_id bigint, name text, value text);
CREATE TABLE incident (
  id bigint PRIMARY KEY, instance_id bigint, kind text, message text, resolved boolean);
