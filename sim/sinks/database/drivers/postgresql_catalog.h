/* Queries of PostgreSQL's catalog. All of them leave out what belongs to the server or to an
 * extension. A table's label is its name for people; partitions have the label of their root. */
#ifndef SIM_DATABASE_POSTGRESQL_CATALOG_H
#define SIM_DATABASE_POSTGRESQL_CATALOG_H

/* For each column of each table with rows, in order: the table's qualified name and its label, the
 * column's name, whether it is in a unique index, what generates it, and whether it is binary. */
extern const char sim_pg_columns[];
/* For each table with rows: its qualified name, and whether it is one of those whose labels are the
 * lines of $1, or refers to one. */
extern const char sim_pg_tables[];
/* Descriptions of the objects that the statements below do not create, foreign tables first. */
extern const char sim_pg_uncopyable[];
/* What follows the name in a `CREATE DATABASE` for an empty database like the current one. */
extern const char sim_pg_database_options[];
/* Statements that give the database $1 the settings and privileges of the current one. */
extern const char sim_pg_database_settings[];
/* Queries for the statements that create the schema: those that precede the rows, and those that
 * follow them. They need an empty search path. Both lists end with NULL. */
extern const char *const sim_pg_before_rows[], *const sim_pg_after_rows[];

#endif
