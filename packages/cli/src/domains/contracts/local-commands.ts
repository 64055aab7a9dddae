import { RIGHT_CHALLENGE_BYTES_MAX, verifyRightOfUse } from "@touchmark/client/contracts";
import { writeDurably } from "@touchmark/client/native";
import { shellQuote } from "@touchmark/client/text";
import { idFromText, idToText, isRejection, MILLISECOND, Nanos } from "@touchmark/core";
import { formatDeadline, resolveUnit } from "@touchmark/tasks/internal";
import { exportRightOfUse, resolveContract } from "@touchmark/tasks/internal/contracts";
import { command, commands, KEY_FLAG } from "../../session/command.ts";
import { withInvocation } from "../../session/invocation.ts";
import { readJson } from "../../terminal/files.ts";
import { checkName, parseInteger, requiredOption } from "../../terminal/flags.ts";

const CONTRACT_ARGUMENT = "The contract's id, or its unit's serial number";

interface ChallengeFlags {
  readonly challenge?: string;
}

function challengeOf({ challenge }: ChallengeFlags): string | undefined {
  if (challenge !== undefined) checkName("--challenge", challenge, RIGHT_CHALLENGE_BYTES_MAX);
  return challenge;
}

const rightCommand = command("trade contract right <contract>", {
  summary: "Export a right-of-use file, which a lock or controller verifies offline",
  examples: ["trade contract right PUMP-1 --out pump.right --challenge 4f9a27 --as cy"],
  argument: CONTRACT_ARGUMENT,
  flags: [
    requiredOption("--out <file>", "The file to write"),
    ["--challenge <text>", "Sign the lock's challenge, so that a copy of the file is useless"],
    KEY_FLAG,
  ],
}).onRead(async (cli, name: string, flags: ChallengeFlags & { readonly out: string }) => {
  const { id: contract, record } = await resolveContract(cli.client, name);
  const challenge = challengeOf(flags);
  const { file, right } = await exportRightOfUse(cli.client, { contract, challenge });
  writeDurably(flags.out, `${JSON.stringify(file)}\n`);
  const unit = idToText("unit", record.terms.unit);
  const answered = challenge === undefined ? "" : ` --challenge ${challenge}`;
  cli.done({
    message: `Wrote ${flags.out}.`,
    fields: { unit, usableUntil: cli.out.time(right.until, formatDeadline) },
    next: [`trade contract verify ${shellQuote(flags.out)} --unit ${unit}${answered}`],
  });
});

interface VerifyFlags extends ChallengeFlags {
  readonly unit: string;
  readonly minHeight: string;
}

const verifyCommand = command("trade contract verify <file>", {
  summary: "Verify a right-of-use file offline against a genesis (--trust)",
  details:
    "With the unit's full id, it contacts no node. The exit status is 0 only if the right is valid at this computer's time.",
  examples: ["trade contract verify pump.right --unit unit1… --challenge 4f9a27 --trust genesis.json"],
  flags: [
    requiredOption("--unit <unit>", "The unit that the lock controls. A serial number needs a node"),
    ["--challenge <text>", "Require the holder's signature of this challenge"],
    ["--min-height <height>", "Reject files from before this block", "0"],
  ],
}).onSession(async (session, file: string, flags: VerifyFlags) => {
  const id = idFromText("unit", flags.unit);
  const unit = isRejection(id)
    ? (await withInvocation(session, {}, (cli) => resolveUnit(cli.client, flags.unit))).id
    : id;
  const right = verifyRightOfUse(await session.refreshedTrust(), await readJson(session.io, file), {
    unit,
    now: Nanos.of(BigInt(Date.now()) * MILLISECOND),
    challenge: challengeOf(flags),
    minHeight: parseInteger("--min-height", flags.minHeight, 0, Number.MAX_SAFE_INTEGER),
  });
  session.out.note("The right of use is valid.");
  session.out.record({
    holder: idToText("acct", right.holder),
    contract: idToText("ctrt", right.contract),
    usableUntil: session.out.time(right.until, formatDeadline),
    height: right.height,
  });
});

export const addCommands = commands(rightCommand, verifyCommand);
