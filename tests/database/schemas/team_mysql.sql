-- A team's database, which the tests dump.
SET NAMES utf8mb4;
CREATE DATABASE shop CHARACTER SET utf8mb4 COLLATE utf8mb4_unicode_ci;
CREATE USER 'app'@'10.%' IDENTIFIED BY 'secret';
GRANT ALL ON shop.* TO 'app'@'10.%';
USE shop
CREATE TABLE records (partition_id int, position bigint, value_type text,
    PRIMARY KEY (partition_id, position));
CREATE TABLE shop.kinds (name varchar(40) PRIMARY KEY);
INSERT INTO kinds VALUES ('é'), ('it''s; USE other');
CREATE DEFINER = 'app'@'10.%' VIEW kind_names AS SELECT name FROM shop.kinds;
DELIMITER $$
CREATE DEFINER = 'app'@'10.%' TRIGGER needs_kinds_and_zones BEFORE INSERT ON records FOR EACH ROW
BEGIN
    IF NOT EXISTS (SELECT 1 FROM shop.kind_names WHERE name = 'É')
        OR NOT hour(convert_tz('2026-07-01 12:00', 'UTC', 'Europe/Berlin')) <=> 14 THEN
        SIGNAL SQLSTATE '45000';
    END IF;
END$$
