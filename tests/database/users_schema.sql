-- A user's database: many kinds of objects, reference rows, a migration history, an earlier export.
CREATE EXTENSION pgcrypto;
CREATE SCHEMA "Odd Schema";
CREATE TYPE mood AS ENUM ('it''s fine', 'bad');
CREATE TYPE pair AS (a int, b mood);
CREATE DOMAIN positive AS int NOT NULL DEFAULT 1 CHECK (VALUE > 0);
CREATE SEQUENCE tickets AS int INCREMENT 5 START 10;
CREATE TABLE flyway_schema_history (installed_rank int PRIMARY KEY, script text, installed_on timestamp DEFAULT now());
CREATE TABLE statuses (id serial PRIMARY KEY, name text COLLATE "C" UNIQUE, position int);
CREATE TABLE "Odd Schema"."Things" (
    id int GENERATED ALWAYS AS IDENTITY (START 7) PRIMARY KEY,
    dropped int,
    status int REFERENCES statuses DEFERRABLE,
    size positive,
    twice int GENERATED ALWAYS AS (size * 2) STORED,
    parts pair[],
    data bytea,
    ticket int DEFAULT nextval('tickets')
) WITH (fillfactor = 70);
ALTER TABLE "Odd Schema"."Things" DROP dropped;
CREATE INDEX by_size ON "Odd Schema"."Things" ((size + 1)) WHERE status > 0;
CREATE TABLE events (day int, note text CHECK (note <> ''), PRIMARY KEY (day)) PARTITION BY RANGE (day);
CREATE TABLE early PARTITION OF events FOR VALUES FROM (0) TO (10);
CREATE TABLE late PARTITION OF events DEFAULT;
CREATE INDEX ON events (note);
CREATE VIEW names AS SELECT id, name FROM statuses GROUP BY id;
CREATE MATERIALIZED VIEW totals AS SELECT count(*) FROM names;
CREATE FUNCTION first_status() RETURNS statuses LANGUAGE sql AS 'SELECT * FROM statuses LIMIT 1';
CREATE FUNCTION shout() RETURNS trigger LANGUAGE plpgsql AS $$BEGIN NEW.note = NEW.note || '!'; RETURN NEW; END$$;
CREATE TRIGGER shouting BEFORE INSERT ON events FOR EACH ROW EXECUTE FUNCTION shout();
ALTER TABLE events ENABLE ROW LEVEL SECURITY;
CREATE POLICY recent ON events USING (day > 0);
GRANT SELECT ON statuses TO PUBLIC;

INSERT INTO flyway_schema_history VALUES (1, 'V1__records.sql');
INSERT INTO statuses (name, position) VALUES ('open', 1), (E'tab\tand\nline', 2);
INSERT INTO "Odd Schema"."Things" (status, size, parts, data) VALUES (1, 3, '{"(1,bad)"}', '\x00ff');
INSERT INTO events VALUES (1, 'a'), (50, 'b');
REFRESH MATERIALIZED VIEW totals;

CREATE TABLE exporter_position (partition_id int PRIMARY KEY, position bigint);
CREATE TABLE latest (key bigint PRIMARY KEY, partition_id int, position bigint);
CREATE TABLE records (id serial UNIQUE, partition_id int, position bigint, body text,
    seen timestamptz DEFAULT now(), trace text, PRIMARY KEY (partition_id, position));
CREATE TABLE remarks (record int REFERENCES records (id), remark text);
INSERT INTO exporter_position VALUES (1, 100000);
INSERT INTO latest VALUES (2251799813685249, 1, 100000);
INSERT INTO records (partition_id, position, body) VALUES (1, 100000, '{}');
INSERT INTO remarks VALUES (1, 'from an earlier export');
