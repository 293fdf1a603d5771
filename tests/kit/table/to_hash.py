"""Keeps each record, and the latest position of each key, in two Redis hashes."""

import _sha1  # type: ignore

from batching import Batching, host
from lean import Stream, dumps  # type: ignore

# Arguments: whether to compare positions, whether to reject repeats, and then the ID, document, key
# and position of each record.
SCRIPT = """
for i = 3, #ARGV, 4 do
  if redis.call('HSETNX', 'records', ARGV[i], ARGV[i + 1]) == 0 and ARGV[2] == 'unique' then
    return redis.error_reply('duplicate key')
  end
  local latest = redis.call('HGET', 'latest', ARGV[i + 2]) or 0
  if ARGV[1] == 'always' or tonumber(latest) < tonumber(ARGV[i + 3]) then
    redis.call('HSET', 'latest', ARGV[i + 2], ARGV[i + 3])
  end
end
redis.call('SET', KEYS[1], ARGV[#ARGV])
return 1
"""


class Hashes(Batching):
    connection = None
    has_loaded = False

    def disconnect(self):
        if self.connection:
            self.connection.close()
            self.connection = None

    def command(self, *words):
        """For commands whose reply is a number."""
        parts = [f"*{len(words)}\r\n"] + [f"${len(word.encode())}\r\n{word}\r\n" for word in words]
        try:
            if not self.connection:
                self.connection = Stream(self.args["host"], self.args["port"], 0.3)
            self.connection.sendall("".join(parts).encode())
            reply = self.connection.readline()
            if not reply.startswith(b":"):
                raise ConnectionError(f"unexpected reply {reply!r}")
            return int(reply[1:])
        except TimeoutError:
            self.disconnect()
            if self.defect == "timeout-means-stored":
                return 1
            raise
        except OSError:
            self.disconnect()
            raise

    def timer(self, call):
        if self.defect == "retry-waits-for-record" and self.failures:
            call.do("schedule", timer=1, delayNs=host.SECOND)
        else:
            super().timer(call)

    def export(self, call):
        if self.defect == "retry-waits-for-record":
            self.failures = 0
        try:
            super().export(call)
        except TimeoutError:
            if self.defect != "drops-record-on-timeout":
                raise

    def connect(self):
        self.saved = 0
        resuming = ("saves-position-first", "resumes-only-in-open", "ignores-stored-records")
        if self.defect in resuming:
            self.saved = self.command("INCRBY", f"position:{self.partition}", "0")

    def is_new(self, record):
        return record["position"] > self.saved

    def store(self, records):
        position = ["1", f"position:{self.partition}"]
        if self.defect == "saves-position-first":
            save = "redis.call('SET', KEYS[1], ARGV[1]) return 1"
            self.command("EVAL", save, *position, str(records[-1]["position"]))
        words = ["always" if self.defect == "overwrites-newer" else "newer"]
        words.append("unique" if self.defect == "resumes-only-in-open" else "ignore")
        for record in records:
            words += [f"{self.partition}-{record['position']}", dumps(record)]
            words += [f"{self.partition}-{record['key']}", str(record["position"])]
        self.run_script(*position, *words)

    def run_script(self, *words):
        if self.has_loaded:
            try:
                self.command("EVALSHA", _sha1.sha1(SCRIPT.encode()).hexdigest(), *words)
                return
            except ConnectionError as error:
                if "NOSCRIPT" not in str(error) or self.defect == "loads-script-once":
                    raise
        self.command("EVAL", SCRIPT, *words)
        self.has_loaded = True


host.serve(Hashes)
