CREATE TABLE element_statistics (
  day date, process_id varchar(255), element_id varchar(255), started bigint, finished bigint,
  cancelled bigint, PRIMARY KEY (day, process_id, element_id));
