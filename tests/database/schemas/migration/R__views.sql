CREATE VIEW sales.kind_names AS SELECT name FROM sales.kinds;
