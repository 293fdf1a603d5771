CREATE TABLE events (partition_id int, position bigint, body text, PRIMARY KEY (partition_id, position));
