/** Votes on a domain's own kind of proposal. It runs in a worker, because a new kind changes `actionSchema` for good. */
import { parentPort } from "node:worker_threads";
import { addNanos, DAY, integer, toId, u32ToBytes } from "@touchmark/core";
import {
  actionFormat,
  actionHandler,
  CHAIN_DOMAINS,
  check,
  createLedger,
  event,
  URGENT_RULE,
} from "@touchmark/engine";
import { codeOf, eventsOf, TestChain } from "../support/chain.ts";

const fields = { level: integer(0, 100) };
const format = actionFormat({
  name: "level.set",
  number: 100,
  fields,
  rule: URGENT_RULE,
  target: (it) => u32ToBytes(it.level),
});
const levelSet = event("level.set", 9_000, fields, "public");
const handler = actionHandler(format, {
  codes: ["SAME_PARTY"],
  events: [levelSet],
  run(ctx, { level }) {
    check(level > 0, "SAME_PARTY");
    ctx.emit(levelSet, { level });
  },
});
const levels = {
  name: "levels",
  isOptional: false,
  dependsOn: [],
  modules: [{ name: "levels", operations: {}, timers: [], actions: [handler] }],
  manifests: [{ name: "levels", keyspaces: [], commands: {}, refusals: {}, actions: [format] }],
  parameters: {},
};

const chain = new TestChain({ ledger: createLedger([...CHAIN_DOMAINS, levels]) });

function open(level: number) {
  const op = {
    kind: "proposal.open",
    action: { kind: "level.set", level },
    closesAt: addNanos(chain.now, DAY),
  };
  return chain.sendAny({ by: "Reg", ops: [op] });
}

const invalid = codeOf(open(0));
const proposal = toId("prop", open(1).events[0]?.["proposal"] as Uint8Array);
const isSetAfterVotes = ["Reg2", "Cert"].map((by) => {
  chain.send(by, { kind: "proposal.vote", proposal, approves: true });
  chain.wait(1n);
  return chain.blocks
    .flatMap((it) => it.receipts)
    .flatMap(eventsOf)
    .includes("level.set");
});
parentPort?.postMessage({ invalid, isSetAfterVotes });
