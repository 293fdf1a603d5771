/* A command from one partition's leader to another's, which checkers read too. */
#ifndef WAGGLE_COMMAND_MESSAGE_H
#define WAGGLE_COMMAND_MESSAGE_H

#include "waggle/buf.h"
#include "waggle/node.h"

/* Where in its log the sender was. It identifies the cause of a message for the simulator; the
 * receiver does not read it. */
struct wg_command_origin {
    wg_partition_id partition;
    wg_term term;
    wg_position processed; /* the last command that it had processed, which is committed */
    wg_position written;   /* the last result that it had written, which may never be */
};

/* WG_MSG_COMMAND. */
struct wg_command_message {
    struct wg_message head; /* partition: the receiver's */
    uint8_t value_type, intent;
    struct wg_command_origin origin;
    wg_key key;           /* WG_KEY_NONE = none */
    struct wg_buf *value; /* MessagePack */
    int64_t checkpoint;   /* the sender's latest, -1 = none */
};

#endif
