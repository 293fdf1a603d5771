CREATE TABLE records (part int, pos bigint, writer text, PRIMARY KEY (part, pos));
CREATE TABLE leases (part int PRIMARY KEY, owner text, ends timestamptz);
