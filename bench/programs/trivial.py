"""The least that an exporter does: it finds the position of each record and acknowledges it."""

import os
import sys

OK = b'{"call":%d,"result":"ok"}\n'
ACK = b'{"call":%d,"result":"ok","actions":[{"do":"ack","position":%s}]}\n'

for call, line in enumerate(sys.stdin.buffer, 1):
    if b'"do":"export"' in line:
        position = line.rpartition(b'"position":')[2].partition(b",")[0].rstrip(b"}\n")
        os.write(1, ACK % (call, position))
    else:
        os.write(1, OK % call)
