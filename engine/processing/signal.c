/* SIGNAL BROADCAST (step 6): { E BROADCASTED ; what each subscription of that name starts or
 * reaches }, then the same on all other partitions. Start events count where it was broadcast
 * first. A command that is handed on twice is broadcast twice, as in Zeebe. */
#include "processing/command_distribution.h"
#include "processing/listener.h"
#include "processing/start_event.h"

static wg_status deliver(struct wg_step *step, const struct wg_value_signal_subscription *to,
                         struct wg_bytes variables) {
    struct wg_element holder;
    if (to->catch_event_instance_key < 0) {
        return wg_is_distributed(step)
                   ? WG_OK
                   : wg_process_start(step, to->process_definition_key, wg_step_next_key(step),
                                      to->catch_event_id, variables);
    }
    WG_TRY(wg_element_load(step, to->catch_event_instance_key, &holder));
    uint32_t event = wg_model_find(&holder.model, to->catch_event_id);
    return wg_event_is_awaited(step->state, &holder, event)
               ? wg_event_reached(step, &holder, event, variables)
               : WG_OK;
}

wg_status wg_handle_signal_broadcast(struct wg_step *step) {
    struct wg_value_signal value;
    WG_TRY(wg_value_decode(WG_VT_SIGNAL, step->command->value, &value));
    wg_key key = wg_is_distributed(step) ? step->command->key : wg_step_next_key(step);
    WG_TRY(wg_step_answer(step, key, WG_VT_SIGNAL, WG_SIGNAL_BROADCASTED, &value));
    for (struct wg_listener each = {0};
         wg_listener_next(step, WG_VT_SIGNAL_SUBSCRIPTION, value.signal_name, &each);) {
        WG_TRY(deliver(step, &each.value.signal, value.variables));
    }
    return wg_is_distributed(step) ? wg_distribution_acknowledge(step)
                                   : wg_distribute(step, key, WG_VT_SIGNAL, WG_SIGNAL_BROADCAST,
                                                   wg_step_keep(step, step->command->value));
}
