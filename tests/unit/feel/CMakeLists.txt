wg_test(feel SOURCES test_feel.c ../../lib/test_env.c DEPS wg_feel)
wg_test(feel_properties SOURCES test_properties.c DEPS wg_feel)

add_executable(feel_answers answers.c)
target_link_libraries(feel_answers PRIVATE wg_feel)
