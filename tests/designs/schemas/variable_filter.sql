CREATE TABLE business_data (
  scope_key bigint, name text, process_instance_key bigint, value text, revision bigint NOT NULL,
  PRIMARY KEY (scope_key, name));
