wg_library(wg_processing OPTIMIZE 2 BUSY_IN_TESTS
           SOURCES results.c step.c one_task.c rows.c dispatch.c apply.c apply_job.c deployment.c
                   creation.c element.c models.c timer.c variable.c job.c job_batch.c incident.c due.c errors.c
                   apply_element.c boundary.c multi.c terminate.c user_task.c
                   message.c message_rows.c message_subscription.c process_subscription.c
                   command_distribution.c pending.c checkpoint.c deletion.c
                   activation.c call.c catch_event.c expression.c listener.c mapping.c sequence_flow.c
                   input_collection.c signal.c start_event.c task_details.c throw_event.c
                   labels.c
                   identity.c paths.c versions.c ad_hoc.c compensation.c control_job.c scale.c
    instance_change.c migration.c migration_events.c modification.c
           DEPS wg_feel wg_codec wg_state)
