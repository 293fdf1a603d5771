CREATE TABLE open_job (
  job_key bigint PRIMARY KEY, process_instance_key bigint, job_type text, retries bigint,
  open_since timestamptz, last_error text);
