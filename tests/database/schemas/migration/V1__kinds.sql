CREATE TABLE sales.kinds (id int);
GRANT SELECT ON sales.kinds TO ${role};
GRANT CONNECT ON DATABASE production TO ${role};
ALTER ROLE ${role} SET search_path = sales;
