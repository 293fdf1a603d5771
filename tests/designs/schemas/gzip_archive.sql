CREATE TABLE archive_chunk (
  id bigint AUTO_INCREMENT PRIMARY KEY, partition_id int NOT NULL, from_position bigint NOT NULL,
  to_position bigint NOT NULL, record_count int NOT NULL, content longblob NOT NULL,
  archived_at timestamp(3) NOT NULL DEFAULT CURRENT_TIMESTAMP(3),
  UNIQUE (partition_id, from_position));
