/* A command from one partition's leader to another's, which checkers read too. */
#ifndef WAGGLE_COMMAND_MESSAGE_H
#define WAGGLE_COMMAND_MESSAGE_H

#include "waggle/buf.h"
#include "waggle/node.h"

/* WG_MSG_COMMAND. */
struct wg_command_message {
    struct wg_message head; /* partition: the receiver's */
    uint8_t value_type, intent;
    wg_partition_id source;
    wg_key key;           /* WG_KEY_NONE = none */
    struct wg_buf *value; /* MessagePack */
    int64_t checkpoint;   /* the sender's latest, -1 = none */
};

#endif
