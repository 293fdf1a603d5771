// A task posts the records, and waits after each failure in the way that the args name.
import { execFileSync } from "node:child_process";
import { once } from "node:events";
import { request } from "node:http";
import { createInterface } from "node:readline";
import { scheduler } from "node:timers/promises";

const ways = {
  setTimeout: (ms) => new Promise((resolve) => setTimeout(resolve, ms)),
  scheduler: (ms) => scheduler.wait(ms),
  signal: (ms) => once(AbortSignal.timeout(ms), "abort"),
};
const pending = [];
const stored = [];
let args;
let isWorking = false;

async function post(batch) {
  const sent = request(args.url, { method: "POST", agent: false });
  sent.end(batch.map((record) => `${JSON.stringify(record)}\n`).join(""));
  const [response] = await once(sent, "response");
  response.resume();
  return response.statusCode < 300;
}

async function work() {
  isWorking = true;
  while (pending.length > 0) {
    const batch = pending.splice(0);
    while (!(await post(batch))) await ways[args.way](1000 * args.seconds);
    stored.push(batch.at(-1).position);
  }
  isWorking = false;
}

for await (const line of createInterface({ input: process.stdin })) {
  const call = JSON.parse(line);
  if (call.do === "configure") args = call.args;
  if (call.do === "export") pending.push(call.record);
  if (call.do === "idle" && args.slowCalls) execFileSync("sleep", ["0.05"]);
  if (!isWorking) work();
  const actions = stored.splice(0).map((position) => ({ do: "ack", position }));
  console.log(JSON.stringify({ call: call.call, result: "ok", features: ["idle"], actions }));
}
