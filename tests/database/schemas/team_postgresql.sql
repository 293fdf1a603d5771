-- A team's database, which the tests dump. They create the tablespace `fast`.
CREATE ROLE shop_owner;
CREATE ROLE "Report Reader";
CREATE ROLE auditor;
CREATE DATABASE "my-shop" OWNER shop_owner TEMPLATE template0 ENCODING 'UTF8' LOCALE 'C.utf8';
ALTER DATABASE "my-shop" SET search_path = sales, public;
GRANT CONNECT ON DATABASE "my-shop" TO auditor;
COMMENT ON DATABASE "my-shop" IS 'orders; and more';
\connect my-shop
CREATE SCHEMA sales AUTHORIZATION shop_owner;
CREATE TYPE size AS ENUM ('small', 'large');
CREATE TABLE kinds (
    id serial PRIMARY KEY USING INDEX TABLESPACE fast,
    name text COLLATE "C.utf8" NOT NULL,
    size size
) TABLESPACE fast;
INSERT INTO kinds (name) VALUES ('é'), (E'it''s; \\connect other\n\\.'), ('GRANT ALL');
CREATE VIEW kind_names AS SELECT id, name, size FROM kinds GROUP BY id;
CREATE FUNCTION keep() RETURNS trigger LANGUAGE plpgsql AS $$BEGIN RETURN NEW; END$$;
CREATE TRIGGER keep BEFORE INSERT ON kinds FOR EACH ROW EXECUTE FUNCTION keep();
ALTER TABLE kinds OWNER TO shop_owner;
ALTER TABLE kinds ENABLE ROW LEVEL SECURITY;
CREATE POLICY visible ON kinds TO auditor USING (id > 1);
GRANT ALL ON kinds TO "Report Reader";
REVOKE DELETE ON kinds FROM "Report Reader";
ALTER DEFAULT PRIVILEGES FOR ROLE shop_owner IN SCHEMA sales GRANT SELECT ON TABLES TO auditor;
