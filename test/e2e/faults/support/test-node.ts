/**
 * The node that the fault tests run. It makes a snapshot every few heights, and files in its home switch on three
 * more behaviours:
 *
 * - `witness`: the node appends every signed message that it receives to this file. Each line has the message's
 *   slot, in which a validator may sign only once, and its signature.
 * - `censor`: while the node leads, it ignores the batches that carry the txid in this file.
 * - `front-run`: see `front-runner.ts`.
 */
import { appendFileSync, existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { type Message, Replica } from "@touchmark/consensus";
import { bytesToHex, must } from "@touchmark/core";
import { runNodeMain } from "@touchmark/operator";
import { enableFrontRunning } from "./front-runner.ts";
import { TEST_PARAMS } from "./test-params.ts";

const HOME = must(process.argv[process.argv.indexOf("--home") + 1], "the flag --home");
const [WITNESS_FILE, CENSOR_FILE] = [join(HOME, "witness"), join(HOME, "censor")];

function lineOf(slot: readonly (string | number)[], signature: Uint8Array): string {
  return `${slot.join("/")} ${bytesToHex(signature)}\n`;
}

function lineFor(it: Message): string | undefined {
  switch (it.kind) {
    case "batch":
      return lineOf([it.kind, bytesToHex(it.batch.lane), it.batch.seq], it.batch.signature);
    case "preprepare":
      return lineOf([it.kind, it.epoch, it.view, it.cut.height], it.signature);
    case "prepare":
    case "commit":
      return lineOf([it.kind, it.validator, it.epoch, it.view, it.height], it.signature);
    case "final":
      return lineOf([it.kind, it.validator, it.epoch, it.view ?? "plain", it.height], it.signature);
    case "viewChange":
      return lineOf([it.kind, it.validator, it.epoch, it.view], it.signature);
    case "newView":
      return lineOf([it.kind, it.epoch, it.view], it.signature);
    default:
      return undefined;
  }
}

function isCensored(message: Message): boolean {
  if (message.kind !== "batch" || !existsSync(CENSOR_FILE)) return false;
  const txid = readFileSync(CENSOR_FILE, "utf8");
  return message.batch.sightings.some((it) => bytesToHex(it.txid) === txid);
}

enableFrontRunning(HOME);
await runNodeMain({
  params: TEST_PARAMS,
  createReplica(config) {
    const replica = new Replica(config);
    const isWitness = existsSync(WITNESS_FILE);
    let isLeader = false;
    return {
      leadership: () => replica.leadership(),
      diagnose: () => replica.diagnose(),
      needsBlock: () => replica.needsBlock(),
      inForce: () => replica.inForce(),
      step(input) {
        if (input.kind === "message") {
          const line = isWitness ? lineFor(input.message) : undefined;
          if (line !== undefined) appendFileSync(WITNESS_FILE, line);
          if (isLeader && isCensored(input.message)) return [];
        }
        const effects = replica.step(input);
        for (const { event } of effects.filter((it) => it.kind === "observe")) {
          if (event.kind === "proposed") isLeader = true;
          if (event.kind === "viewChange" || event.kind === "newView") isLeader = false;
        }
        return effects;
      },
    };
  },
});
