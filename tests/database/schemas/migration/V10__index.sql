-- This cannot run in a transaction.
CREATE INDEX CONCURRENTLY ON sales.kinds (name);
