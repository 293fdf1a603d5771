/* Commands between partitions (reference: engine 11, BRK/transport/partitionapi): single messages from
 * the leader of one partition to that of another. Nothing is answered or repeated here. */
#ifndef WG_STREAM_PEER_H
#define WG_STREAM_PEER_H

#include "waggle/command_message.h"

/* A message with one reference; `to` may be the broker itself. */
struct wg_command_message *wg_command_message_new(struct wg_env *env, wg_node_id to,
                                                  wg_partition_id partition, uint8_t value_type,
                                                  uint8_t intent, wg_key key,
                                                  struct wg_bytes value);
/* Says which checkpoint the sender's partition has, if it has one. */
void wg_command_message_stamp(struct wg_command_message *message, int64_t checkpoint);

#endif
