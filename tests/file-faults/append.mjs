// Appends positions to a file for each partition, with writev in Node's thread pool, and syncs it.
// Each batch starts on a new line. With `careless: true` nothing is synced.
import { open } from "node:fs/promises";
import { createInterface } from "node:readline";

const later = { do: "schedule", timer: 1, delayNs: 1e9 };
let setup;
let pending = [];

async function store() {
  const { partition, args } = setup;
  const lines = pending.map((position) => `${JSON.stringify({ partition, position })}\n`);
  const buffers = ["\n", ...lines].map((line) => Buffer.from(line));
  const file = await open(`${args.folder}/${partition}.txt`, "a");
  try {
    const { bytesWritten } = await file.writev(buffers);
    if (bytesWritten < Buffer.concat(buffers).length) throw new Error("short write");
    if (!args.careless) await file.sync();
  } finally {
    await file.close();
  }
}

async function flush() {
  try {
    await store();
  } catch {
    return later;
  }
  const position = pending.at(-1);
  pending = [];
  return { do: "ack", position };
}

for await (const line of createInterface({ input: process.stdin })) {
  const call = JSON.parse(line);
  const actions = [];
  if (call.do === "configure") {
    setup = call;
    actions.push({ do: "filter", recordTypes: null, valueTypes: ["PROCESS_INSTANCE"] });
  }
  if (call.do === "export" && pending.push(call.record.position) === 1) actions.push(later);
  if (call.do === "timer" && pending.length > 0) actions.push(await flush());
  console.log(JSON.stringify({ call: call.call, result: "ok", actions }));
}
