-- LOCK needs a transaction.
LOCK sales.kinds;
ALTER TABLE sales.kinds ADD name text;
