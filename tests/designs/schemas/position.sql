CREATE TABLE exporter_position (partition_id int PRIMARY KEY, last_position bigint NOT NULL);
