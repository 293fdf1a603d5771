/* See postgresql_omissions.h. A definition is judged like a statement of the exporter. */
#include "sim/sinks/database/drivers/postgresql_omissions.h"

#include "sim/sinks/wire/postgresql_scope.h"

#define IS_PART(oid, kinds)                                                                        \
    " EXISTS (SELECT FROM edges WHERE objid = " oid " AND deptype IN (" kinds ")) "
#define EDGES "WITH RECURSIVE edges AS (SELECT * FROM pg_depend WHERE objid >= 16384) "
#define IS_AVAILABLE(condition)                                                                    \
    " EXISTS (SELECT FROM pg_available_extension_versions WHERE name = extname AND " condition ") "
#define IS_SUSPECT "oid = ANY (string_to_array($1, ' ')::oid[])"
#define REACHES "'may reach other data'"

// clang-format off
/* The server marks the extensions that give no more than a database's owner may do as trusted. */
static const char definitions[] = EDGES
    "SELECT oid, pg_get_functiondef(oid) FROM pg_proc p"
    " WHERE oid >= 16384 AND prokind <> 'a' AND NOT" IS_PART("p.oid", "'e', 'i'")
    "UNION ALL SELECT oid, pg_get_ruledef(oid) FROM pg_rewrite"
    " WHERE oid >= 16384 AND NOT" IS_PART("ev_class", "'e'")
    "UNION ALL SELECT oid, format('CREATE EXTENSION %I', extname) FROM pg_extension"
    " WHERE oid >= 16384 AND NOT" IS_AVAILABLE("trusted");

/* An extension that needs a superuser stays if the schema uses it and the role owns the database,
 * which can then serve as a template. */
#define ROOTS \
    "SELECT tableoid, oid, " REACHES " FROM pg_proc WHERE " IS_SUSPECT \
    " UNION ALL SELECT tableoid, oid, " REACHES " FROM pg_rewrite WHERE " IS_SUSPECT \
    " UNION ALL SELECT tableoid, oid, " REACHES " FROM pg_extension WHERE " IS_SUSPECT \
    " UNION ALL SELECT tableoid, oid, " REACHES " FROM pg_foreign_data_wrapper w" \
    "  WHERE NOT" IS_PART("w.oid", "'e'") \
    " UNION ALL SELECT 'pg_class'::regclass::oid, ftrelid, " REACHES " FROM pg_foreign_table" \
    " UNION ALL SELECT tableoid, oid, 'the role cannot install' FROM pg_extension x" \
    "  WHERE oid >= 16384 AND current_setting('is_superuser') = 'off'" \
    "  AND NOT" IS_AVAILABLE("(trusted OR NOT superuser)") \
    "  AND NOT EXISTS (SELECT FROM edges m JOIN edges u ON u.refobjid = m.objid, pg_database" \
    "   WHERE m.refobjid = x.oid AND u.deptype = 'n' AND u.classid <> 'pg_rewrite'::regclass" \
    "   AND datname = current_database() AND pg_has_role(datdba, 'USAGE'))" \
    " UNION ALL SELECT tableoid, oid, 'the role cannot read' FROM pg_namespace n" \
    "  WHERE nspname !~ '^pg_' AND NOT has_schema_privilege(oid, 'USAGE')" \
    "  AND NOT" IS_PART("n.oid", "'e'") \
    " UNION ALL SELECT tableoid, oid, 'the role cannot read' FROM pg_class c" \
    "  WHERE oid >= 16384 AND relpersistence <> 't'" \
    "  AND has_schema_privilege(relnamespace, 'USAGE')" \
    "  AND CASE relkind WHEN 'r' THEN NOT has_table_privilege(oid, 'SELECT')" \
    "  WHEN 'S' THEN NOT has_sequence_privilege(oid, 'SELECT, USAGE')" \
    "   AND NOT" IS_PART("c.oid", "'a', 'i'") "END" \
    "  AND NOT" IS_PART("c.oid", "'e'")

/* A table or view would behave differently without one of its parts, so it is left out with it.
 * Only a foreign key goes alone. */
#define CONSEQUENCES \
    "SELECT refclassid, refobjid, classid, objid FROM edges" \
    " UNION ALL SELECT classid, objid, refclassid, refobjid FROM edges" \
    "  WHERE deptype IN ('a', 'i') AND refclassid::regclass::text IN ('pg_class', 'pg_type')" \
    "  AND classid::regclass::text ~ '^pg_(class|rewrite|trigger|attrdef|policy|constraint)$'" \
    "  AND objid NOT IN (SELECT oid FROM pg_constraint WHERE contype = 'f')"

enum { OID, NAME, DESCRIPTION, REMOVAL, IS_OUTLET };
static const char omitted[] = EDGES
    ", roots (class, id, why) AS (" ROOTS "),"
    " follows (cause_class, cause, class, id) AS (" CONSEQUENCES "),"
    " found AS (SELECT class, id, class AS root_class, id AS root, why FROM roots UNION"
    "  SELECT f.class, f.id, root_class, root, why FROM found o"
    "  JOIN follows f ON cause_class = o.class AND cause = o.id)"
    " SELECT id, CASE class::regclass::text"
    "   WHEN 'pg_proc' THEN (SELECT proname::text FROM pg_proc WHERE oid = id)"
    "   ELSE btrim(name, '\"') END,"
    "  concat(CASE WHEN id <> root AND type ~ '(table|view)$' AND NOT" IS_PART("id", "'e', 'i'")
    "   AND root_class <> 'pg_namespace'::regclass THEN format('the %s %s, because of ', type,"
    "   identity) END, 'the ', pg_describe_object(root_class, root, 0), ', which ', why),"
    "  CASE WHEN (id = root AND type <> 'rule' OR type ~ '(table|view|event trigger)$')"
    "   AND NOT" IS_PART("id", "'e', 'i'")
    "   THEN format('DROP %s IF EXISTS %s CASCADE;', replace(type, '-', ' '), identity) END,"
    "  id = root AND why = " REACHES " AND type !~ 'extension|wrapper'"
    " FROM (SELECT DISTINCT ON (id) * FROM found ORDER BY id, id <> root, root, why) o,"
    "  pg_identify_object(class, id, 0) ORDER BY type <> 'event trigger', id";
// clang-format on

static void add_oid(struct text *oids, const char *oid) {
    text_format(oids, "%s%s", oids->len > 0 ? " " : "", oid);
}

static bool find_suspects(PGconn *source, struct text *oids, struct text *error) {
    struct sim_pg_rows rows;
    struct text ignored = {0};
    bool good = sim_pg_query(source, definitions, NULL, &rows, error);
    for (size_t i = 0; i < rows.count; i++) {
        const char *const *row = sim_pg_row(&rows, i);
        if (row[1] != NULL && !sim_pg_stays_in_database(text_of(row[1]), NULL, &ignored)) {
            add_oid(oids, row[0]);
        }
    }
    sim_pg_rows_free(&rows);
    text_free(&ignored);
    return good;
}

static void add_object(struct sim_pg_omissions *omissions, const char *const *row) {
    add_oid(&omissions->oids, row[OID]);
    if (row[NAME] != NULL) {
        sim_omissions_add(&omissions->named, row[NAME], "%s", row[DESCRIPTION]);
    }
    if (row[REMOVAL] != NULL) {
        text_add(&omissions->removal, row[REMOVAL]);
    }
    if (omissions->outlet.len == 0 && row[IS_OUTLET] != NULL && row[IS_OUTLET][0] == 't') {
        text_add(&omissions->outlet, row[DESCRIPTION]);
    }
}

bool sim_pg_omissions_find(struct sim_pg_omissions *omissions, PGconn *source, struct text *error) {
    struct text suspects = {0};
    struct sim_pg_rows rows = {0};
    sim_pg_omissions_free(omissions);
    bool good = find_suspects(source, &suspects, error) &&
                sim_pg_query(source, omitted, text_terminate(&suspects), &rows, error);
    for (size_t i = 0; i < rows.count; i++) {
        add_object(omissions, sim_pg_row(&rows, i));
    }
    text_terminate(&omissions->oids);
    text_terminate(&omissions->removal);
    text_terminate(&omissions->outlet);
    sim_pg_rows_free(&rows);
    text_free(&suspects);
    return good;
}

void sim_pg_omissions_free(struct sim_pg_omissions *omissions) {
    sim_omissions_free(&omissions->named);
    text_free(&omissions->oids);
    text_free(&omissions->removal);
    text_free(&omissions->outlet);
    *omissions = (struct sim_pg_omissions){0};
}
