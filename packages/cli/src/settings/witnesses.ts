/** N-157, N-163: the flags with which a command saves a network's witnesses. */
import { Api } from "@touchmark/client";
import { WITNESSES_MAX, type Witnesses } from "@touchmark/client/light";
import { usageError } from "../terminal/errors.ts";
import { collect, type Flag, parseInteger } from "../terminal/flags.ts";

export const WITNESS_FLAGS: readonly Flag[] = [
  [
    "--witness <url>",
    "A node that confirms the validators, repeatable. Name one node per organisation",
    collect,
  ],
  ["--witness-quorum <count>", "How many witnesses must agree (default: more than half)"],
];

export const NO_WITNESSES_NOTE = [
  "You have no witnesses, so the proof files that you save will not verify after a validator changes its key.",
  "To add them, repeat this command with --witness URL for the node of each member.",
];

export interface WitnessFlags {
  readonly witness?: readonly string[];
  readonly witnessQuorum?: string;
}

export function witnessesOf({ witness = [], witnessQuorum }: WitnessFlags): Witnesses | undefined {
  const urls = [...new Set(witness.map((url) => new Api({ url }).url))];
  if (urls.length > WITNESSES_MAX) {
    throw usageError(`got ${urls.length} witnesses`, `Name at most ${WITNESSES_MAX}.`);
  }
  if (urls.length === 0 && witnessQuorum !== undefined) {
    throw usageError("--witness-quorum needs witnesses", "Pass --witness URL for each of them.");
  }
  if (urls.length === 0) return undefined;
  const majority = `${Math.floor(urls.length / 2) + 1}`;
  return { urls, quorum: parseInteger("--witness-quorum", witnessQuorum ?? majority, 1, urls.length) };
}
