/* See postgresql_catalog.h. Partitions and children are created as tables of their own, and are
 * attached once they have their constraints and indexes. */
#include "sim/sinks/database/drivers/postgresql_catalog.h"

#include "sim/sinks/model/cell.h"

#include <stddef.h>

/* Objects that the user has created have numbers from 16384. */
#define OF_USER(catalog, oid)                                                                      \
    " " oid " >= 16384 AND NOT EXISTS (SELECT FROM pg_depend WHERE classid = '" catalog            \
    "'::regclass AND objid = " oid " AND deptype = 'e') "
#define KEPT(oid) " " oid " <> ALL (string_to_array($1, ' ')::oid[]) "
#define OWN(catalog, oid) OF_USER(catalog, oid) "AND" KEPT(oid)
#define OWN_SCHEMA "n.nspname !~ '^pg_' AND n.nspname <> 'information_schema'"
/* `r`: tables, views, sequences and composite types. */
#define RELATIONS_WITH(condition)                                                                  \
    "WITH RECURSIVE r AS (SELECT c.*, format('%I.%I', nspname, relname) AS name,"                  \
    " (SELECT CASE WHEN rn.nspname = 'public' THEN '' ELSE rn.nspname || '.' END || rc.relname"    \
    "  FROM pg_class rc JOIN pg_namespace rn ON rn.oid = rc.relnamespace"                          \
    "  WHERE rc.oid = coalesce(pg_partition_root(c.oid), c.oid)) AS label"                         \
    " FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace"                                 \
    " WHERE relkind IN ('r', 'p', 'v', 'm', 'S', 'c') AND " OWN_SCHEMA " AND"                      \
    condition ") "
#define RELATIONS RELATIONS_WITH(OWN("pg_class", "c.oid"))
#define ALL_RELATIONS RELATIONS_WITH(OF_USER("pg_class", "c.oid"))
#define LIVE_COLUMN " a.attnum > 0 AND NOT a.attisdropped "
#define COLUMN_TYPE                                                                                \
    "quote_ident(attname), ' ', format_type(atttypid, atttypmod),"                                 \
    " ' COLLATE ' || nullif(nullif(attcollation, 0), 100)::regcollation"
#define SEQUENCE_OPTIONS                                                                           \
    "format(' INCREMENT %s MINVALUE %s MAXVALUE %s START %s CACHE %s %sCYCLE', seqincrement,"      \
    " seqmin, seqmax, seqstart, seqcache, CASE WHEN NOT seqcycle THEN 'NO ' END)"
#define OPTIONS "' WITH (' || array_to_string(reloptions, ', ') || ')'"
#define ROLE(oid) "CASE WHEN " oid " = 0 THEN 'PUBLIC' ELSE " oid "::regrole::text END"
#define IS_UNIQUE                                                                                  \
    " EXISTS (SELECT FROM pg_index WHERE indrelid = a.attrelid AND indisunique"                    \
    " AND a.attnum = ANY (indkey))"
#define IS_READABLE                                                                                \
    " has_table_privilege(r.oid, 'SELECT') AND has_schema_privilege(relnamespace, 'USAGE')"
#define IS_SUPERUSER "current_setting('is_superuser') = 'on'"

#define QUOTED(number) #number
#define TEXT_OF(number) QUOTED(number)
/* For each foreign key, the label of the parent's table if that lacks the row. Constraints can be
 * NOT VALID, and their triggers disabled. Policies could hide the parent. */
#define ORPHANS                                                                                    \
    " SELECT r.name, r.label, '" SIM_ORPHAN "' || columns, false, NULL, false, true,"              \
    "  format('CASE WHEN %s AND NOT EXISTS (SELECT FROM %s p WHERE %s) THEN %L END', is_set,"      \
    "   parent.name, is_equal, parent.label), r.oid, conkey, 32767, false, false"                  \
    " FROM r JOIN pg_constraint k ON conrelid = r.oid AND contype = 'f'"                           \
    " JOIN (SELECT * FROM r WHERE NOT relispartition AND NOT relrowsecurity AND" IS_READABLE ")"   \
    "  parent ON parent.oid = confrelid, LATERAL (SELECT string_agg(a.attname, ', ') AS columns,"  \
    "   string_agg(format('t.%I IS NOT NULL', a.attname), ' AND ') AS is_set,"                     \
    "   string_agg(format('p.%I = t.%I%s', b.attname, a.attname, ' COLLATE ' ||"                   \
    "    nullif(b.attcollation, 0)::regcollation), ' AND ') AS is_equal"                           \
    "  FROM unnest(conkey, confkey) n (own, id)"                                                   \
    "  JOIN pg_attribute a ON a.attrelid = conrelid AND a.attnum = n.own"                          \
    "  JOIN pg_attribute b ON b.attrelid = confrelid AND b.attnum = n.id) x WHERE r.relkind = 'r'"

/* `g`: columns whose values the server chooses, and the columns that refer to those.
 * `f`: foreign keys. `p`: the other unique columns of their parents, or else the `bigint` ones,
 * and the parents' unique foreign keys. `q`: the same, also behind those foreign keys. */
const char sim_pg_columns[] = ALL_RELATIONS
    ", chosen AS (SELECT attrelid, attnum, CASE"
    "  WHEN attidentity <> '' OR e ~* 'nextval\\(' THEN 'a sequence'"
    "  WHEN e ~* 'now\\(|_timestamp\\(|current_(time|date)|localtime|timeofday' THEN 'a clock'"
    "  WHEN e ~* 'random|uuid_?(generate_)?v[147]' THEN 'a random ID'"
    "  WHEN e ~* 'txid_current|xact_id|backend_pid' THEN 'an ID of the server' END AS kind"
    " FROM r JOIN pg_attribute ON attrelid = r.oid LEFT JOIN pg_attrdef"
    "  ON adrelid = attrelid AND adnum = attnum AND attgenerated = '',"
    "  pg_get_expr(adbin, adrelid) e),"
    " g AS (SELECT * FROM chosen WHERE kind IS NOT NULL UNION"
    "  SELECT conrelid, conkey[array_position(confkey, g.attnum)], kind"
    "  FROM g JOIN pg_constraint ON confrelid = g.attrelid AND g.attnum = ANY (confkey)),"
    " f AS (SELECT DISTINCT ON (1, 2) conrelid, conkey[1] AS own, confrelid, confkey[1] AS id"
    "  FROM pg_constraint k WHERE contype = 'f' AND cardinality(conkey) = 1"
    "  AND confrelid IN (SELECT oid FROM r WHERE NOT relispartition AND" IS_READABLE ")"
    "  ORDER BY 1, 2, k.oid),"
    " c AS (SELECT f.*, attname, attnum, u, is_link, is_chosen,"
    "  CASE WHEN is_link THEN is_chosen OR typcategory = 'N'"
    "   ELSE atttypid = 'bigint'::regtype END AS only_if_key"
    "  FROM f JOIN pg_attribute a ON attrelid = confrelid AND" LIVE_COLUMN
    "  JOIN pg_type y ON y.oid = atttypid, LATERAL (SELECT" IS_UNIQUE " AS u,"
    "   (attrelid, attnum) IN (SELECT attrelid, attnum FROM g) AS is_chosen,"
    "   (attrelid, attnum) IN (SELECT conrelid, own FROM f) AS is_link) x),"
    " p AS (SELECT c.*, format('(SELECT p.%I FROM %s p WHERE p.%I = ', c.attname,"
    "   confrelid::regclass, i.attname) AS head"
    "  FROM (SELECT *, rank() OVER (PARTITION BY conrelid, own ORDER BY NOT u) FROM c"
    "   WHERE NOT is_link AND NOT is_chosen AND attnum <> id AND (u OR only_if_key)"
    "   UNION ALL SELECT *, 1 FROM c WHERE is_link AND u) c"
    "  JOIN pg_attribute i ON i.attrelid = confrelid AND i.attnum = id WHERE rank = 1),"
    " q AS (SELECT conrelid, own, confrelid, p.attnum, is_link, only_if_key,"
    "   ARRAY[p.attnum] AS path, (a.attname || '->' || p.attname) COLLATE \"C\" AS cell,"
    "   (head || format('t.%I LIMIT 1)', a.attname)) COLLATE \"C\" AS value"
    "  FROM p JOIN pg_attribute a ON a.attrelid = conrelid AND a.attnum = own UNION ALL"
    "  SELECT q.conrelid, q.own, p.confrelid, p.attnum, p.is_link, p.only_if_key, path || p.attnum,"
    "   (cell || '->' || p.attname) COLLATE \"C\", (head || value || ' LIMIT 1)') COLLATE \"C\""
    "  FROM q JOIN p ON p.conrelid = q.confrelid AND p.own = q.attnum"
    "  WHERE q.is_link AND cardinality(path) < " TEXT_OF(SIM_DB_ANCESTORS_MAX) ")"
    " SELECT name, label, attname::text," IS_UNIQUE ","
    "  (SELECT min(kind) FROM g WHERE g.attnum = a.attnum AND g.attrelid = r.oid),"
    "  atttypid IN ('bytea'::regtype, 'oid'::regtype),"
    IS_READABLE ","
    "  format(CASE atttypid WHEN 'oid'::regtype THEN 'coalesce((SELECT lo_get(l.oid)"
    "   FROM pg_largeobject_metadata l WHERE l.oid = t.%1$I"
    "   AND pg_has_role(lomowner, ''USAGE'')), t.%1$I::text::bytea)'"
    "   ELSE 't.%I' END, attname), r.oid, ARRAY[attnum], 0, false, false"
    " FROM r JOIN pg_attribute a ON attrelid = r.oid WHERE relkind = 'r' AND" LIVE_COLUMN
    " UNION ALL SELECT name, label, cell," IS_UNIQUE ", NULL, false, true, value, r.oid, path, own,"
    "  only_if_key, is_link OR cardinality(path) > 1"
    " FROM q JOIN r ON r.oid = conrelid JOIN pg_attribute a ON a.attrelid = r.oid"
    "  AND a.attnum = own WHERE relkind = 'r' UNION ALL" ORPHANS " ORDER BY 9, 11, 10";

const char sim_pg_tables[] = ALL_RELATIONS
    ", chosen AS (SELECT oid FROM r WHERE label = ANY (string_to_array($1, chr(10))) UNION"
    "  SELECT conrelid FROM chosen JOIN pg_constraint ON confrelid = chosen.oid)"
    " SELECT name, oid IN (SELECT oid FROM chosen), oid FROM r WHERE relkind = 'r' ORDER BY oid";

const char sim_pg_uncopyable[] =
    "SELECT pg_describe_object(classid, objid, 0) FROM pg_depend d"
    " WHERE objid >= 16384 AND" KEPT("objid")
    " AND NOT EXISTS (SELECT FROM pg_depend e WHERE e.classid = d.classid AND e.objid = d.objid"
    "  AND e.deptype IN ('e', 'i')) AND CASE classid::regclass::text"
    "  WHEN 'pg_class' THEN (SELECT relkind = 'f' FROM pg_class WHERE oid = objid)"
    "  WHEN 'pg_type' THEN (SELECT typtype NOT IN ('e', 'd', 'c') FROM pg_type WHERE oid = objid)"
    "  WHEN 'pg_proc' THEN (SELECT prokind = 'a' FROM pg_proc WHERE oid = objid)"
    "  ELSE classid::regclass::text !~ '^pg_(constraint|attrdef|trigger|rewrite|namespace|"
    "extension|policy|default_acl|statistic_ext|publication.*)$' END ORDER BY 1";

const char sim_pg_other_schemas[] = ALL_RELATIONS
    "SELECT nspname FROM r JOIN pg_namespace n ON n.oid = relnamespace WHERE relkind = 'r'"
    " AND nspname NOT IN (SELECT CASE WHEN s ~ '\"' THEN btrim(s, '\"') ELSE lower(s) END"
    "  FROM regexp_split_to_table($1, '[,=+ ]') s)";

/* After RESTART, only the sequence itself shows its value, and reading it needs SELECT. */
const char sim_pg_sequence_queries[] = RELATIONS
    "SELECT format('SELECT format(''SELECT setval(%%L, %%s, %%L)'', %L, last_value, is_called)"
    " FROM %s WHERE last_value IS NOT NULL', name, CASE WHEN has_table_privilege(oid, 'SELECT')"
    "  THEN name ELSE format('(SELECT pg_sequence_last_value(%s), true) s (last_value, is_called)',"
    "  oid) END) FROM r WHERE relkind = 'S'";

const char sim_pg_large_objects[] =
    "SELECT string_agg(concat(format('SELECT lo_from_bytea(%s, %L);', m.oid, lo_get(m.oid)),"
    " CASE WHEN " IS_SUPERUSER " THEN"
    "  format('ALTER LARGE OBJECT %s OWNER TO %s;', m.oid, lomowner::regrole) END,"
    " (SELECT string_agg(format('GRANT %s ON LARGE OBJECT %s TO %s;', privilege_type, m.oid, "
    ROLE("grantee") "), '') FROM aclexplode(lomacl))), '')"
    " FROM pg_largeobject_metadata m GROUP BY m.oid::bigint / 64";

/* The columns for the provider of the locale differ between versions. */
const char sim_pg_database_options[] =
    "SELECT concat(format('TEMPLATE template0 ENCODING %L LC_COLLATE %L LC_CTYPE %L',"
    "  pg_encoding_to_char(encoding), datcollate, datctype), CASE j->>'datlocprovider'"
    "  WHEN 'c' THEN ' LOCALE_PROVIDER libc' WHEN 'i' THEN ' LOCALE_PROVIDER icu ICU_LOCALE '"
    "  WHEN 'b' THEN ' LOCALE_PROVIDER builtin BUILTIN_LOCALE ' END,"
    "  quote_literal(coalesce(j->>'daticulocale', j->>'datlocale')))"
    " FROM pg_database d, to_jsonb(d) j WHERE datname = current_database()";

const char sim_pg_database_settings[] =
    "WITH d AS (SELECT * FROM pg_database WHERE datname = current_database())"
    " SELECT format('ALTER DATABASE %I SET synchronous_commit = off', $1::text) UNION ALL"
    " SELECT format('ALTER DATABASE %I OWNER TO %s', $1::text, datdba::regrole) FROM d"
    "  WHERE " IS_SUPERUSER
    " UNION ALL SELECT format('GRANT %s ON DATABASE %I TO %s', privilege_type, $1::text, "
    ROLE("grantee") ") FROM d, aclexplode(coalesce(datacl, acldefault('d', datdba)))"
    " UNION ALL SELECT format('ALTER %s DATABASE %I SET %s = %s',"
    "  'ROLE ' || nullif(setrole, 0)::regrole || ' IN', $1::text, key,"
    "  CASE WHEN key = 'search_path' THEN value ELSE quote_literal(value) END)"
    "  FROM d JOIN pg_db_role_setting ON setdatabase = d.oid, unnest(setconfig) s,"
    "  split_part(s, '=', 1) key, substr(s, length(key) + 2) value"
    "  WHERE setrole = 0 OR pg_has_role(setrole, 'MEMBER')";

static const char schemas[] =
    "SELECT format('CREATE SCHEMA IF NOT EXISTS %I', nspname) FROM pg_namespace n"
    " WHERE " OWN_SCHEMA " AND" OWN("pg_namespace", "n.oid");

static const char extensions[] =
    "SELECT format('CREATE EXTENSION IF NOT EXISTS %I SCHEMA %s CASCADE', extname,"
    " extnamespace::regnamespace) FROM pg_extension WHERE oid >= 16384 AND" KEPT("oid")
    "ORDER BY oid";

static const char types[] =
    "SELECT CASE typtype WHEN 'e' THEN format('CREATE TYPE %s AS ENUM (%s)', t.oid::regtype,"
    "  (SELECT string_agg(quote_literal(enumlabel), ', ' ORDER BY enumsortorder) FROM pg_enum"
    "   WHERE enumtypid = t.oid))"
    " ELSE concat('CREATE DOMAIN ', t.oid::regtype, ' AS ', format_type(typbasetype, typtypmod),"
    "  ' COLLATE ' || nullif(nullif(typcollation, 0), 100)::regcollation,"
    "  ' DEFAULT ' || pg_get_expr(typdefaultbin, 0), CASE WHEN typnotnull THEN ' NOT NULL' END,"
    "  (SELECT string_agg(format(' CONSTRAINT %I %s', conname, pg_get_constraintdef(oid)), '')"
    "   FROM pg_constraint WHERE contypid = t.oid AND contype = 'c')) END"
    " FROM pg_type t WHERE typtype IN ('e', 'd') AND" OWN("pg_type", "t.oid") "ORDER BY t.oid";

static const char functions[] =
    "SELECT pg_get_functiondef(p.oid) FROM pg_proc p JOIN pg_namespace n ON n.oid = pronamespace"
    " WHERE prokind <> 'a' AND " OWN_SCHEMA " AND" OWN("pg_proc", "p.oid") "ORDER BY p.oid";

static const char sequences[] = RELATIONS
    "SELECT concat('CREATE SEQUENCE ', name, ' AS ', seqtypid::regtype, " SEQUENCE_OPTIONS ")"
    " FROM r JOIN pg_sequence ON seqrelid = r.oid WHERE NOT EXISTS (SELECT FROM pg_depend"
    "  WHERE classid = 'pg_class'::regclass AND objid = r.oid AND deptype = 'i')";

static const char tables[] = RELATIONS
    "SELECT concat('CREATE ', CASE WHEN relpersistence = 'u' THEN 'UNLOGGED ' END,"
    " CASE relkind WHEN 'c' THEN 'TYPE ' || name || ' AS' ELSE 'TABLE ' || name END, ' (',"
    " (SELECT string_agg(concat(" COLUMN_TYPE ", CASE WHEN attnotnull THEN ' NOT NULL' END,"
    "   CASE attgenerated WHEN '' THEN ' DEFAULT ' || pg_get_expr(adbin, adrelid)"
    "   ELSE concat(' GENERATED ALWAYS AS (', pg_get_expr(adbin, adrelid), ')',"
    "    CASE attgenerated WHEN 's' THEN ' STORED' END) END,"
    "   (SELECT concat(' GENERATED ', CASE attidentity WHEN 'a' THEN 'ALWAYS' ELSE 'BY DEFAULT'"
    "     END, ' AS IDENTITY (SEQUENCE NAME ', seqrelid::regclass, " SEQUENCE_OPTIONS ", ')')"
    "    FROM pg_depend JOIN pg_sequence ON classid = 'pg_class'::regclass AND objid = seqrelid"
    "    WHERE refobjid = r.oid AND refobjsubid = attnum AND deptype = 'i')), ', ' ORDER BY attnum)"
    "  FROM pg_attribute a LEFT JOIN pg_attrdef ON adrelid = attrelid AND adnum = attnum"
    "  WHERE attrelid = r.oid AND" LIVE_COLUMN "), ')',"
    " ' PARTITION BY ' || pg_get_partkeydef(r.oid), " OPTIONS ")"
    " FROM r WHERE relkind IN ('r', 'p', 'c') ORDER BY r.oid";

static const char views[] = RELATIONS
    "SELECT concat('CREATE ', CASE relkind WHEN 'm' THEN 'MATERIALIZED ' END, 'VIEW ', name, "
    OPTIONS ", ' AS ', rtrim(pg_get_viewdef(oid), ';'),"
    " CASE relkind WHEN 'm' THEN ' WITH NO DATA' END)"
    " FROM r WHERE relkind IN ('v', 'm') ORDER BY oid";

const char *const sim_pg_before_rows[] = {schemas,   extensions, types, sequences,
                                          functions, tables,     views, NULL};

#define CONSTRAINTS(condition)                                                                     \
    RELATIONS "SELECT format('ALTER TABLE %s ADD CONSTRAINT %I %s', name, conname,"                \
              " pg_get_constraintdef(c.oid)) FROM r JOIN pg_constraint c ON conrelid = r.oid"      \
              " WHERE " condition " AND" KEPT("c.oid") "ORDER BY c.oid"

static const char constraints[] = CONSTRAINTS("contype IN ('p', 'u', 'c', 'x')");
static const char foreign_keys[] = CONSTRAINTS("contype = 'f' AND conparentid = 0");

static const char indexes[] = RELATIONS
    "SELECT pg_get_indexdef(indexrelid) FROM r JOIN pg_index ON indrelid = r.oid"
    " WHERE (indisvalid OR relkind = 'p') AND NOT EXISTS (SELECT FROM pg_constraint"
    "  WHERE conindid = indexrelid AND contype IN ('p', 'u', 'x')) ORDER BY indexrelid";

static const char parents[] = RELATIONS
    "SELECT CASE WHEN relispartition THEN format('ALTER TABLE %s ATTACH PARTITION %s %s',"
    "  inhparent::regclass, name, pg_get_expr(relpartbound, r.oid))"
    " ELSE format('ALTER TABLE %s INHERIT %s', name, inhparent::regclass) END"
    " FROM r JOIN pg_inherits ON inhrelid = r.oid ORDER BY r.oid, inhseqno";

static const char behaviour[] = RELATIONS
    "SELECT concat(pg_get_triggerdef(t.oid), '; ALTER TABLE ' || name || CASE tgenabled"
    "  WHEN 'D' THEN ' DISABLE' WHEN 'R' THEN ' ENABLE REPLICA' WHEN 'A' THEN ' ENABLE ALWAYS' END"
    "  || ' TRIGGER ' || quote_ident(tgname))"
    " FROM r JOIN pg_trigger t ON tgrelid = r.oid WHERE NOT tgisinternal AND tgparentid = 0"
    " UNION ALL SELECT pg_get_ruledef(w.oid) FROM r JOIN pg_rewrite w ON ev_class = r.oid"
    "  WHERE rulename <> '_RETURN'"
    " UNION ALL SELECT format('ALTER VIEW %s ALTER %I SET DEFAULT %s', name, attname,"
    "  pg_get_expr(adbin, adrelid)) FROM r JOIN pg_attrdef ON adrelid = r.oid"
    "  JOIN pg_attribute ON attrelid = adrelid AND attnum = adnum WHERE relkind = 'v'"
    " UNION ALL SELECT 'REFRESH MATERIALIZED VIEW ' || name FROM r"
    "  WHERE relkind = 'm' AND relispopulated";

static const char sequence_owners[] = RELATIONS
    "SELECT format('ALTER SEQUENCE %s OWNED BY %s.%I', name, attrelid::regclass,"
    "  attname) FROM r JOIN pg_depend ON classid = 'pg_class'::regclass AND objid = r.oid"
    "  JOIN pg_attribute ON attrelid = refobjid AND attnum = refobjsubid"
    "  WHERE relkind = 'S' AND deptype = 'a'";

static const char policies[] = RELATIONS
    "SELECT concat(format('CREATE POLICY %I ON %I.%I AS %s FOR %s TO ', policyname, schemaname,"
    "  tablename, permissive, cmd), (SELECT string_agg(quote_ident(x), ', ') FROM unnest(roles) x),"
    "  ' USING (' || qual || ')', ' WITH CHECK (' || with_check || ')') FROM pg_policies"
    "  WHERE format('%I.%I', schemaname, tablename) IN (SELECT name FROM r)"
    " UNION ALL SELECT concat('ALTER TABLE ', name, ' ENABLE ROW LEVEL SECURITY',"
    "  CASE WHEN relforcerowsecurity THEN ', FORCE ROW LEVEL SECURITY' END) FROM r"
    "  WHERE relrowsecurity";

/* The exporter may log in with another role than Waggle. */
static const char privileges[] = RELATIONS
    "SELECT format('ALTER TABLE %s OWNER TO %s', name, relowner::regrole) FROM r"
    "  WHERE relkind NOT IN ('S', 'c') AND pg_get_userbyid(relowner) <> current_user"
    "  AND " IS_SUPERUSER
    " UNION ALL SELECT format('GRANT %s ON %s TO %s', string_agg(privilege_type, ', '), name, "
    ROLE("grantee") ") FROM r, aclexplode(coalesce(relacl,"
    "  acldefault(CASE relkind WHEN 'S' THEN 's' ELSE 'r' END::\"char\", relowner)))"
    "  WHERE relkind <> 'c' AND pg_get_userbyid(grantee) <> current_user GROUP BY name, grantee"
    " UNION ALL SELECT format('GRANT %s (%I) ON %s TO %s', privilege_type, attname, name, "
    ROLE("grantee") ") FROM r JOIN pg_attribute a ON attrelid = r.oid, aclexplode(attacl)"
    "  WHERE" LIVE_COLUMN
    " UNION ALL SELECT format('GRANT %s ON SCHEMA %I TO %s', privilege_type, nspname, "
    ROLE("grantee") ") FROM pg_namespace n,"
    "  aclexplode(coalesce(nspacl, acldefault('n', nspowner))) WHERE " OWN_SCHEMA
    " AND" KEPT("n.oid");

const char *const sim_pg_after_rows[] = {constraints,     indexes,  parents,    foreign_keys,
                                         behaviour,       sequence_owners, policies, privileges,
                                         NULL};
