CREATE TABLE variable_audit (
  change_id varchar(40) PRIMARY KEY, process_instance_key bigint, action varchar(16),
  name varchar(64), value_sha256 char(64), value_preview varchar(8), changed_at_ms bigint);
