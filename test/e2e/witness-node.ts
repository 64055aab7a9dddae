/**
 * A validator that also appends every signed message that it receives to the file `WITNESS_FILE`. Each line
 * has the message's slot, in which a validator may sign only once, and its signature.
 */
import { appendFileSync } from "node:fs";
import { type Message, Replica } from "@touchmark/consensus";
import { bytesToHex, must } from "@touchmark/core";
import { runNodeMain } from "@touchmark/node";

const FILE = must(process.env["WITNESS_FILE"], "the variable WITNESS_FILE");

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
      return lineOf([it.kind, it.validator, it.epoch, it.height], it.signature);
    case "viewChange":
      return lineOf([it.kind, it.validator, it.epoch, it.view], it.signature);
    case "newView":
      return lineOf([it.kind, it.epoch, it.view], it.signature);
    default:
      return undefined;
  }
}

await runNodeMain({
  createReplica(config) {
    const replica = new Replica(config);
    return {
      step(input) {
        const line = input.kind === "message" ? lineFor(input.message) : undefined;
        if (line !== undefined) appendFileSync(FILE, line);
        return replica.step(input);
      },
    };
  },
});
