/** N-614: commands that register and attach NFC tags, and that submit their taps. */

import { findTappedSeal } from "@touchmark/client";
import { verifyAuthenticity } from "@touchmark/client/light";
import { idToText } from "@touchmark/core";
import { checkTap } from "@touchmark/tasks";
import { activateByTap, attachTag, receiveByTap, registerTag, type SealTap } from "@touchmark/tasks/units";
import type { Command } from "commander";
import { defineCommand, type Invocation, onRead, onWrite } from "../session/invocation.ts";
import { findUnit, makerOption, type UnitFlags } from "../session/production.ts";
import type { SessionOf } from "../session/session.ts";
import { readText } from "../terminal/files.ts";
import { collect, parseInteger, requiredOption } from "../terminal/flags.ts";
import { group } from "../terminal/groups.ts";
import { printAuthenticity } from "./authenticity-output.ts";

const TAP_DETAILS = "Takes the URL of an unused tap, or a file that holds it, or - for standard input.";

interface RegisterFlags {
  readonly verifier: readonly string[];
  readonly threshold: string;
  readonly maker: string;
}

async function parseUid(text: string): Promise<Uint8Array> {
  return (await import("@touchmark/standards")).parseTagUid(text);
}

async function findTap({ session }: Invocation, text: string): Promise<SealTap> {
  const url = text.includes("://") ? text : (await readText(session.io, text)).trim();
  return { url, seal: await findTappedSeal(url) };
}

function addSealingCommands(noun: Command, sessionOf: SessionOf): void {
  const register = defineCommand(noun, "register <uid>", {
    summary: "Register a tag as a blank seal, as a seal issuer",
    details:
      "Each verifier needs the role sealVerifier, and must be independent of the maker and of the others.",
    examples: ["unit ntag register 04DE5F1EACC040 --verifier auditor --maker mia --as sealer"],
  })
    .addOption(
      requiredOption("--verifier <participant>", "Who checks the tag's taps, repeatable").argParser(collect),
    )
    .addOption(requiredOption("--maker <participant>", "The only participant who may attach the tag"))
    .option("--threshold <count>", "How many verifiers must attest each tap", "1");
  onWrite(register, sessionOf, async (cli, uid: string, flags: RegisterFlags) => {
    const seal = await registerTag(cli.client, {
      uid: await parseUid(uid),
      threshold: parseInteger("--threshold", flags.threshold, 1, flags.verifier.length),
      verifiers: await Promise.all(flags.verifier.map((it) => cli.participant(it))),
      binder: await cli.participant(flags.maker),
    });
    cli.done({
      message: "Registered the tag.",
      fields: { seal: idToText("seal", seal) },
      next: [`unit ntag attach ${uid} SERIAL --as MAKER`],
    });
  });

  const attach = defineCommand(noun, "attach <uid> <unit>", {
    summary: "Attach a registered tag to a unit",
    examples: ["unit ntag attach 04DE5F1EACC040 WHEEL-HUB-1 --as mia"],
  })
    .option("--slot <name>", "Where the tag is on the unit", "body")
    .addOption(makerOption());
  onWrite(attach, sessionOf, async (cli, text: string, name: string, flags: UnitFlags & { slot: string }) => {
    const [uid, { id: unit }] = [await parseUid(text), await findUnit(cli, name, flags)];
    const seal = await attachTag(cli.client, { uid, unit, slot: flags.slot });
    cli.done({
      message: "Attached the tag. It must now be activated with a tap.",
      fields: { seal: idToText("seal", seal) },
      next: ["unit ntag activate URL --as INSPECTOR"],
    });
  });
}

export function addNtagCommands(program: Command, sessionOf: SessionOf): void {
  const noun = group(program, "unit ntag");
  addSealingCommands(noun, sessionOf);

  const activate = defineCommand(noun, "activate <tap>", {
    summary: "Confirm with a tap that a new tag is on the right unit",
    details: TAP_DETAILS,
    examples: ["unit ntag activate tap.txt --as ivo"],
  });
  onWrite(activate, sessionOf, async (cli, text: string, _: object) => {
    const tap = await findTap(cli, text);
    await activateByTap(cli.client, tap);
    cli.done({ message: "Activated the seal.", fields: { seal: idToText("seal", tap.seal) } });
  });

  const check = defineCommand(noun, "check <tap>", {
    summary: "Use a tap to check that an item is genuine",
    details: `${TAP_DETAILS} It needs no key. The exit code is 0 only if the item is genuine.`,
    examples: ["unit ntag check tap.txt"],
  });
  onRead(check, sessionOf, async (cli, text: string, _: object) => {
    const { client, session } = cli;
    const { seal, url } = await findTap(cli, text);
    // A verifier that denies the seal's status must not turn the check into one of the record alone.
    const challenge = (await checkTap(client, seal, url)) ?? {
      kind: "failed",
      detail: "the tap was not attested",
    };
    const authenticity = await verifyAuthenticity(client.light, { seal, challenge });
    await printAuthenticity({ out: cli.out, isJson: session.isJson }, client, authenticity);
  });

  const receive = defineCommand(noun, "receive <tap>", {
    summary: "Confirm the receipt of a unit with a tap, as its buyer",
    details: `${TAP_DETAILS} Take custody first, with \`touchmark order receive --custody-only\`.`,
    examples: ["unit ntag receive tap.txt --as cy"],
  });
  onWrite(receive, sessionOf, async (cli, text: string, _: object) => {
    const { status } = await receiveByTap(cli.client, await findTap(cli, text));
    const rest =
      status === "SETTLED" ? "The order is settled." : "Other seals of the order still need a proof.";
    cli.done({ message: `Confirmed receipt. ${rest}`, fields: { status } });
  });
}
