/* Queries of PostgreSQL's catalog. All of them leave out what belongs to the server or to an
 * extension. A table's label is its name for people; partitions have the label of their root. */
#ifndef SIM_DATABASE_POSTGRESQL_CATALOG_H
#define SIM_DATABASE_POSTGRESQL_CATALOG_H

/* For each column of each table with rows, in order: the table's qualified name and its label, the
 * column's name, whether it is in a unique index, what generates it, whether it is binary,
 * whether the role may read the table, and what selects it from `t`, or its large object. */
extern const char sim_pg_columns[];
/* For each table with rows: its qualified name, whether it is one of those whose labels are the
 * lines of $1, or refers to one, and its OID. */
extern const char sim_pg_tables[];
/* The schemas with tables that are not among the words of $1. */
extern const char sim_pg_other_schemas[];
/* Statements that create the large objects. */
extern const char sim_pg_large_objects[];
/* What follows the name in a `CREATE DATABASE` for an empty database like the current one. */
extern const char sim_pg_database_options[];
/* Statements that give the database $1 the settings and privileges of the current one. A copy
 * need not survive a crash of the server, so by default its commits do not wait for the disk. */
extern const char sim_pg_database_settings[];

/* --- These also leave out the objects whose OIDs are in $1, separated by spaces. --- */

/* Descriptions of the objects that the statements below do not create. */
extern const char sim_pg_uncopyable[];
/* For each sequence, a query for the statement that restores its value. */
extern const char sim_pg_sequence_queries[];
/* Queries for the statements that create the schema: those that precede the rows, and those that
 * follow them. They need an empty search path. Both lists end with NULL. */
extern const char *const sim_pg_before_rows[], *const sim_pg_after_rows[];

#endif
