// A small, complete exporter for Node.js: copy it and change `store`. docs/reference/programs.md has the rules.
//
// It stores each event as a JSON document in Waggle's sink, a batch at a time, and acknowledges a
// batch once that is durable.
import { Console } from "node:console";
import { getHeapCodeStatistics, setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";

const FLUSH_TIMER = { timer: 1, delayNs: 1e9 };
const MOST_QUEUED = 1 << 16; // characters of documents that share a line, which has at most 16 MiB

/** One for each partition. An exception fails the call; a record then comes again. */
class Exporter {
  constructor() {
    this.pending = new Map(); // by position, because a record may be redelivered
  }

  configure(call) {
    const { batch = 1 } = call.given.args;
    if (!Number.isInteger(batch) || batch < 1 || batch > 1000) {
      throw new Error("batch: expected a number from 1 to 1000");
    }
    this.batch = batch;
    call.do("filter", { recordTypes: ["EVENT"], valueTypes: null });
  }

  open() {
    // On the leader, before the first record: connect to your sink here.
  }

  async export(call) {
    if (this.pending.size === 0) {
      call.do("schedule", FLUSH_TIMER); // so that an incomplete batch is flushed too
    }
    this.pending.set(call.given.record.position, call.recordText());
    if (this.pending.size >= this.batch) {
      await this.flush(call);
    }
  }

  async timer(call) {
    try {
      await this.flush(call);
    } catch (error) {
      // A failed timer would restart all exporters of the partition.
      call.do("log", { level: "warning", text: String(error) });
      call.do("schedule", FLUSH_TIMER);
    }
  }

  async close(call) {
    await this.flush(call);
  }

  /** Since Zeebe 8.8: deletes the records of all partitions. `open` is not called first. */
  purge(call) {
    call.do("clear");
  }

  async flush(call) {
    if (this.pending.size > 0) {
      await this.store(call);
      call.do("ack", { position: Math.max(...this.pending.keys()) });
      this.pending.clear();
    }
  }

  /** Returns when the pending records are durable. */
  async store(call) {
    let queued = 0;
    for (const [position, document] of this.pending) {
      call.do("put", { position, document });
      queued += document.length;
      if (queued > MOST_QUEUED) {
        queued = 0;
        await call.carryOut();
      }
    }
    call.do("flush");
    await call.carryOut();
  }
}

// Not node:readline, some versions of which also end a line at U+2028.
async function* readLines() {
  let rest = "";
  for await (const chunk of process.stdin.setEncoding("utf8")) {
    const parts = chunk.split("\n");
    parts[0] = rest + parts[0];
    rest = parts.pop();
    yield* parts;
  }
}
const lines = readLines();

/** One call of Waggle, and what the exporter does in it. */
class Call {
  constructor(line) {
    this.line = line;
    this.given = JSON.parse(line);
    this.actions = [];
  }

  /** JSON.parse rounds keys above 2^53, which are all from partition 4 on. This text is exact. */
  recordText() {
    const key = '"record":';
    return this.line.slice(this.line.indexOf(key) + key.length, -1);
  }

  do(action, keys) {
    this.actions.push({ do: action, ...keys });
  }

  answer(keys) {
    const answer = { call: this.given.call, actions: this.actions.splice(0), ...keys };
    process.stdout.write(JSON.stringify(answer) + "\n");
  }

  /** Has the actions so far carried out, and throws unless all went well. */
  async carryOut() {
    this.answer();
    const { results } = JSON.parse((await lines.next()).value);
    if (results.some((result) => result !== "ok")) {
      throw new Error("the sink is unavailable");
    }
  }
}

let collectGarbage;

/** Lets Waggle find memory that grows with every record. */
function liveBytes() {
  setFlagsFromString("--expose-gc");
  collectGarbage ??= runInNewContext("gc");
  collectGarbage();
  collectGarbage(); // waits until the first collection has freed its buffers in the background
  const { heapUsed, external } = process.memoryUsage();
  const code = getHeapCodeStatistics(); // it grows while functions are optimised, which is no leak
  return heapUsed + external - code.code_and_metadata_size - code.bytecode_and_metadata_size;
}

async function main() {
  global.console = new Console(process.stderr); // console.log must not corrupt the protocol
  const exporters = new Map();
  for await (const line of lines) {
    const call = new Call(line);
    const { do: what, instance } = call.given;
    const outcome = { result: "ok" };
    if (what === "heap") {
      call.answer({ ...outcome, heapBytes: liveBytes() });
      continue;
    }
    if (what === "configure") {
      exporters.set(instance, new Exporter());
      // Keep "clock" only while the exporter takes the time from the calls, not from Date.now().
      outcome.features = ["instances", "purge", "clock", "heap"];
    }
    try {
      await (what === "destroy" ? exporters.delete(instance) : exporters.get(instance)[what](call));
    } catch (error) {
      Object.assign(outcome, { result: "retry", reason: String(error) });
    }
    call.answer(outcome);
  }
}

main();
