wg_library(wg_feel OPTIMIZE 1
           SOURCES ai_parameters.c builtin_json.c builtin_range.c real.c
                   builtin.c builtin_context.c builtin_list.c builtin_number.c builtin_text.c builtin_time.c
                   calendar.c characters.c convert.c cron.c decimal.c evaluate.c feel.c iso8601.c letter_case.c
                   operators.c parse.c reads.c regex.c room.c scanner.c solve.c steer.c steer_builtin.c
                   steer_operator.c timer.c value.c zones.c
           DEPS wg_codec)
