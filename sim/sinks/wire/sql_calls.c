/* See sql_calls.h. A call is a name and a parenthesis, unless the name is a keyword or stands where
 * only a table, an alias or a type can. */
#include "sim/sinks/wire/sql_calls.h"

#include "sim/sinks/wire/sql.h"

#include <ctype.h>

static const char keywords[] =
    "VALUES IN AND OR NOT SELECT FROM WHERE JOIN ON USING AS EXISTS ANY ALL SOME OVER FILTER BY "
    "CASE WHEN THEN ELSE UNION INTERSECT EXCEPT DISTINCT HAVING LATERAL LIMIT OFFSET FIRST NEXT "
    "BETWEEN LIKE ILIKE GROUP SETS CUBE ROLLUP MATERIALIZED OPERATOR ZONE VARYING INDEX KEY "
    "PARTITION MATCH AGAINST COLUMNS";

static const char reading_functions[] =
    "count max min sum avg coalesce nullif greatest least cast convert* extract row array* unnest "
    "pg_* _pg_* current_* has_* to_* json* regexp_* string_* generate_series bool_* "
    "generate_subscripts date date_* datediff time timediff timestamp* timezone make_interval "
    "bit_* quote_* txid_* inet_* format format_type acldefault aclexplode version obj_description "
    "col_description shobj_description clock_timestamp statement_timestamp transaction_timestamp "
    "unix_timestamp utc_timestamp char_length octet_length session_user now age set_config "
    "currval lastval lo_get length lower upper trim substr* left right concat* replace split_part "
    "position strpos starts_with translate repeat reverse lpad rpad chr ascii encode decode md5 "
    "sha1 sha2 sha256 hashtext* crc32 hex unhex abs ceil ceiling floor round trunc mod power sqrt "
    "sign random rand gen_random_uuid uuid* cardinality every row_number rank dense_rank lag lead "
    "first_value last_value row_to_json percentile_* interval char varchar numeric decimal binary "
    "if ifnull isnull database schema user connection_id last_insert_id row_count found_rows "
    "get_lock release_lock is_free_lock is_used_lock sleep group_concat ucase ltrim rtrim btrim "
    "lcase locate instr field find_in_set from_unixtime sysdate curdate year month day hour";

static bool is_name(text_view token) {
    unsigned char first = token.len > 0 ? (unsigned char)token.ptr[0] : 0;
    return isalpha(first) || first == '_' || first == '"' || first == '`' || first > 0x7f;
}

static bool rules_out_call(text_view before) {
    return text_is(before, ":") || text_is(before, ")") ||
           sim_sql_is_one_of(before, "AS INTO TABLE EXISTS REFERENCES WITH RECURSIVE ORDINALITY");
}

text_view sim_sql_called(struct sim_sql_calls *calls, text_view token) {
    text_view name = calls->last;
    bool is_call = text_is(token, "(") && is_name(name) && !sim_sql_is_one_of(name, keywords) &&
                   !rules_out_call(calls->before);
    if (!text_is(token, ".") && !text_is(name, ".")) {
        calls->before = name;
    }
    calls->last = token;
    return is_call ? sim_sql_unquoted(name) : TEXT_NONE;
}

bool sim_sql_may_write(text_view function) {
    return function.len > 0 && !sim_sql_is_one_of(function, reading_functions);
}
