/* Record flow steps 1 and 2: a client's command enters the log, or is refused with the error code
 * that Zeebe's gateway would see: the request limiter bounds the user commands in
 * flight, except for those that free resources, the log writer the batches, for all, and the write
 * limiter the records, where there is one. Always: exactly one answer per request that is refused
 * here, none yet for one that is written. */
#include "stream/internal.h"

#include "waggle/codec/batch.h"
#include "waggle/codec/msgpack.h"
#include "waggle/codec/values.h"

/* Room for the records that would reject the command. */
#define REJECTION_BYTES 2048u

/* `exhausted`: with RESOURCE_EXHAUSTED. */
static void refuse(struct wg_processor *p, const struct wg_request *request,
                   enum wg_error_code error, enum wg_exhausted exhausted) {
    struct wg_effect effect = {
        .kind = WG_EFFECT_REPLY,
        .partition = p->partition,
        .u.reply = {
            .request_id = request->request_id,
            .stream_id = request->stream_id,
            .error = error,
            .partition = p->partition,
            .record_type = WG_RECORD_TYPE_NULL,
            .value_type = request->value_type,
            .intent = request->intent,
            .rejection_type = WG_REJECT_NULL,
            .exhausted = (uint8_t)exhausted,
            .key = WG_KEY_NONE,
        }};
    wg_claim(p->env, WG_CLAIM_REJECTED, p->partition, request->request_id,
             (uint64_t)(int64_t)error, 0, 0);
    p->env->ops->emit(p->env, &effect);
}

static bool is_map(struct wg_bytes value) {
    struct wg_reader head = wg_reader_on(value), whole = head;
    struct wg_mp_token token;
    return wg_mp_read(&head, &token) && token.kind == WG_MP_MAP && wg_mp_skip(&whole, &value);
}

static bool is_well_formed(const struct wg_request *request) {
    union wg_any_typed_value value;
    return request->value.len > 0 &&
           wg_processing_accepts(request->value_type, request->intent) &&
           (request->value_type == WG_VT_AD_HOC_SUB_PROCESS_INSTRUCTION
                ? is_map(request->value)
                : wg_value_decode(request->value_type, request->value, &value) == WG_OK);
}

static enum wg_error_code error_of(wg_status status) {
    return status == WG_FULL ? WG_ERR_RESOURCE_EXHAUSTED : WG_ERR_INTERNAL;
}

struct wg_write_progress wg_stream_progress(const struct wg_processor *p) {
    return (struct wg_write_progress){wg_log_writer_next_position(p->writer) - 1,
                                      p->exported == NULL ? WG_POSITION_MAX : *p->exported};
}

static bool is_over_write_limit(struct wg_processor *p, bool from_client) {
    return p->write_limiter != NULL &&
           !wg_write_limiter_admits(p->write_limiter, wg_stream_progress(p), from_client);
}

wg_status wg_stream_write(struct wg_processor *p, struct wg_record *records, uint32_t count,
                          wg_position *ret_highest) {
    if (is_over_write_limit(p, false)) {
        return WG_FULL;
    }
    wg_status status = wg_log_writer_write(p->writer, records, count, ret_highest);
    if (p->write_limiter != NULL && status == WG_OK) {
        wg_write_limiter_charge(p->write_limiter, count);
    }
    if (p->is_setting_up && status == WG_OK && records[0].value_type != WG_VT_CHECKPOINT) {
        p->setup_end = *ret_highest;
    }
    return status;
}

static wg_status write_command(struct wg_processor *p, const struct wg_request *request) {
    struct wg_record record;
    wg_position position;
    wg_record_init(&record);
    record.record_type = WG_COMMAND;
    record.value_type = request->value_type;
    record.intent = request->intent;
    record.key = request->key;
    record.request_id = request->request_id;
    record.request_stream_id = request->stream_id;
    record.value = request->value;
    record.request_channel_type = WG_CHANNEL_GRPC; /* stored since 8.10 */
    wg_stream_version_command(p, &record);
    uint64_t bytes = wg_metadata_bytes(&record) + (uint64_t)record.value.len;
    if (!wg_log_writer_can_write(p->writer, 1, bytes + REJECTION_BYTES)) {
        return WG_FULL;
    }
    wg_status status = wg_stream_write(p, &record, 1, &position);
    if (status == WG_OK) {
        wg_request_limiter_written(&p->limiter, position, p->env->now);
        wg_charge(p->env, p->options->costs.process_record);
    }
    return status;
}

void wg_request_handle(struct wg_processor *p, const struct wg_request *request) {
    /* Before anything else, as in Zeebe; but only the leader says so, because clients here ask a
     * broker without knowing whether it leads. */
    bool leads = p->mode == WG_PROCESSOR_PROCESSING && p->failed == WG_OK;
    if (leads && (p->paused & WG_PAUSED_BY_DISK) != 0) {
        wg_met(p->env, WG_MET_REQUEST_DISK_FULL);
        refuse(p, request, WG_ERR_RESOURCE_EXHAUSTED, WG_EXHAUSTED_DISK);
        return;
    }
    if (!wg_processor_is_processing(p) || p->is_setting_up) {
        wg_met(p->env, WG_MET_REQUEST_NO_LEADER);
        refuse(p, request, WG_ERR_PARTITION_LEADER_MISMATCH, WG_EXHAUSTED_NOTHING);
        return;
    }
    if (!is_well_formed(request)) {
        wg_met(p->env, WG_MET_REQUEST_MALFORMED);
        refuse(p, request, WG_ERR_MALFORMED_REQUEST, WG_EXHAUSTED_NOTHING);
        return;
    }
    if (!wg_request_limiter_admits(&p->limiter, request->value_type, request->intent)) {
        wg_met(p->env, WG_MET_REQUEST_OVER_LIMIT);
        refuse(p, request, WG_ERR_RESOURCE_EXHAUSTED, WG_EXHAUSTED_REQUESTS);
        return;
    }
    if (is_over_write_limit(p, true)) {
        wg_met(p->env, WG_MET_REQUEST_NO_ROOM);
        refuse(p, request, WG_ERR_RESOURCE_EXHAUSTED, WG_EXHAUSTED_WRITES);
        return;
    }
    wg_status status = write_command(p, request);
    if (status != WG_OK) {
        wg_met(p->env, WG_MET_REQUEST_NO_ROOM);
        refuse(p, request, error_of(status),
               status == WG_FULL ? WG_EXHAUSTED_APPENDS : WG_EXHAUSTED_NOTHING);
    }
}

void wg_request_release(struct wg_processor *p, const struct wg_record *command) {
    /* A checkpoint may have a request, but takes no place in the limit. */
    bool is_own = command->position >= p->first_own && command->request_id != UINT64_MAX &&
                  command->value_type != WG_VT_CHECKPOINT;
    if (is_own) {
        wg_request_limiter_processed(&p->limiter, command->position, p->env->now);
    }
}
