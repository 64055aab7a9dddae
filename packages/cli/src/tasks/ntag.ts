/** N-614: commands that register and attach NFC tags, and that submit their taps. */
import {
  activateByTap,
  attachTag,
  checkTap,
  findTappedSeal,
  idToText,
  receiveByTap,
  registerTag,
  type SealTap,
  verifyAuthenticity,
} from "@touchmark/client";
import type { Command } from "commander";
import { printAuthenticity } from "../common/authenticity-output.ts";
import { readText } from "../common/files.ts";
import { collect, parseInteger, requiredOption, subcommand } from "../common/flags.ts";
import { findUnit, makerOption, type UnitFlags } from "../common/production.ts";
import type { SessionOf } from "../common/session.ts";
import { defineTask, onRead, onWrite, type Task } from "../common/task.ts";

const TAP_DETAILS = "Takes the URL of an unused tap, or a file that holds it, or - for standard input.";

interface RegisterFlags {
  readonly verifier: readonly string[];
  readonly threshold: string;
  readonly maker: string;
}

async function parseUid(text: string): Promise<Uint8Array> {
  return (await import("@touchmark/standards")).parseTagUid(text);
}

async function findTap({ session }: Task, text: string): Promise<SealTap> {
  const url = text.includes("://") ? text : (await readText(session.io, text)).trim();
  return { url, seal: await findTappedSeal(url) };
}

function addSealingTasks(noun: Command, sessionOf: SessionOf): void {
  const register = defineTask(noun, "register <uid>", {
    summary: "Register a tag as a blank seal, as a seal issuer",
    details:
      "Each verifier needs the role sealVerifier, and must be independent of the maker and of the others.",
    examples: ["ntag register 04DE5F1EACC040 --verifier auditor --maker mia --as sealer"],
  })
    .addOption(
      requiredOption("--verifier <participant>", "Who checks the tag's taps, repeatable").argParser(collect),
    )
    .addOption(requiredOption("--maker <participant>", "The only participant who may attach the tag"))
    .option("--threshold <count>", "How many verifiers must attest each tap", "1");
  onWrite(register, sessionOf, async (task, uid: string, flags: RegisterFlags) => {
    const seal = await registerTag(task.client, {
      uid: await parseUid(uid),
      threshold: parseInteger("--threshold", flags.threshold, 1, flags.verifier.length),
      verifiers: await Promise.all(flags.verifier.map((it) => task.participant(it))),
      binder: await task.participant(flags.maker),
    });
    task.done({
      message: "Registered the tag.",
      fields: { seal: idToText("seal", seal) },
      next: [`ntag attach ${uid} SERIAL --as MAKER`],
    });
  });

  const attach = defineTask(noun, "attach <uid> <unit>", {
    summary: "Attach a registered tag to a unit",
    examples: ["ntag attach 04DE5F1EACC040 WHEEL-HUB-1 --as mia"],
  })
    .option("--slot <name>", "Where the tag is on the unit", "body")
    .addOption(makerOption());
  onWrite(
    attach,
    sessionOf,
    async (task, text: string, name: string, flags: UnitFlags & { slot: string }) => {
      const [uid, { id: unit }] = [await parseUid(text), await findUnit(task, name, flags)];
      const seal = await attachTag(task.client, { uid, unit, slot: flags.slot });
      task.done({
        message: "Attached the tag. It must now be activated with a tap.",
        fields: { seal: idToText("seal", seal) },
        next: ["ntag activate URL --as INSPECTOR"],
      });
    },
  );
}

export function addNtagTasks(program: Command, sessionOf: SessionOf): void {
  const noun = subcommand(program, "ntag");
  addSealingTasks(noun, sessionOf);

  const activate = defineTask(noun, "activate <tap>", {
    summary: "Confirm with a tap that a new tag is on the right unit",
    details: TAP_DETAILS,
    examples: ["ntag activate tap.txt --as ivo"],
  });
  onWrite(activate, sessionOf, async (task, text: string, _: object) => {
    const tap = await findTap(task, text);
    await activateByTap(task.client, tap);
    task.done({ message: "Activated the seal.", fields: { seal: idToText("seal", tap.seal) } });
  });

  const check = defineTask(noun, "check <tap>", {
    summary: "Use a tap to check that an item is genuine",
    details: `${TAP_DETAILS} It needs no key. The exit code is 0 only if the item is genuine.`,
    examples: ["ntag check tap.txt"],
  });
  onRead(check, sessionOf, async (task, text: string, _: object) => {
    const { client, session } = task;
    const { seal, url } = await findTap(task, text);
    // A verifier that denies the seal's status must not turn the check into one of the record alone.
    const challenge = (await checkTap(client, seal, url)) ?? {
      kind: "failed",
      detail: "the tap was not attested",
    };
    const authenticity = await verifyAuthenticity(client.light, { seal, challenge });
    await printAuthenticity({ out: task.out, isJson: session.isJson }, client, authenticity);
  });

  const receive = defineTask(noun, "receive <tap>", {
    summary: "Confirm the receipt of a unit with a tap, as its buyer",
    details: `${TAP_DETAILS} Take custody first, with \`touchmark order receive --custody-only\`.`,
    examples: ["ntag receive tap.txt --as cy"],
  });
  onWrite(receive, sessionOf, async (task, text: string, _: object) => {
    const { status } = await receiveByTap(task.client, await findTap(task, text));
    const rest =
      status === "SETTLED" ? "The order is settled." : "Other seals of the order still need a proof.";
    task.done({ message: `Confirmed receipt. ${rest}`, fields: { status } });
  });
}
