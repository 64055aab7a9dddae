import type { DraftPlan } from "@touchmark/client";
import { isRejection, must } from "@touchmark/core";
import {
  draftFromRequests,
  type FounderRequest,
  hasValidator,
  parseFounderRequest,
  sealNetworkFile,
} from "@touchmark/tasks/internal/governance";
import { draftPlanOf, explainGenesisError, GENESIS_FLAGS, type GenesisFlags } from "../node/genesis.ts";
import { foundingGaps, gapLines } from "../node/trade-gaps.ts";
import { command } from "../session/command.ts";
import { CliError, EXIT, usageError } from "../terminal/errors.ts";
import { readJson, saveOutput } from "../terminal/files.ts";
import { printNetwork } from "./review.ts";

const REPEAT = "A founder adds a flag by repeating `touchmark node setup request`, which keeps its keys.";

interface CombineFlags extends GenesisFlags {
  readonly out?: string;
  readonly allowIncomplete?: true;
}

function requireCurrencyOffices(requests: readonly FounderRequest[], { currencies }: DraftPlan): void {
  for (const office of ["issues", "attests"] as const) {
    const requested = requests.flatMap((it) => it[office]);
    const unknown = requested.find((code) => !currencies.some((it) => it.code === code));
    if (unknown !== undefined) {
      throw usageError(
        `the requests name the currency ${unknown}, but the command does not define it`,
        `Add each currency with its decimals, such as --currency ${unknown}:2.`,
      );
    }
    const vacant = currencies.find((it) => !requested.includes(it.code))?.code;
    if (vacant !== undefined) {
      throw usageError(
        `no founder ${office} ${vacant}`,
        `One founder needs --${office} ${vacant}. ${REPEAT}`,
      );
    }
  }
}

export const addCombineCommand = command("node setup combine <requests...>", {
  summary: "Check that the founders' network can trade, and combine their requests into one public file",
  details: "The command generates the ledger secret, so a founder with a validator should run it.",
  examples: ["node setup combine acme.request.json bolt.request.json --currency EUR:2 --domains factory"],
  flags: [
    ...GENESIS_FLAGS,
    ["--allow-incomplete", "Create the file even if the network could not take a sealed order"],
    ["--out <file>", "File to create (default: NAME.network.json)"],
  ],
}).onSession(async (session, files: readonly string[], flags: CombineFlags) => {
  const requests = await Promise.all(
    files.map(async (it) => parseFounderRequest(await readJson(session.io, it), it)),
  );
  const plan = await draftPlanOf(session, must(requests[0], "a required argument").network, flags);
  requireCurrencyOffices(requests, plan);

  const draft = draftFromRequests(requests, plan);
  const { chainId } = draft;
  if (isRejection(chainId)) {
    throw usageError(
      `the requests do not make a valid genesis: ${explainGenesisError(chainId.code)}`,
      "Correct the flags, or ask for a corrected request.",
    );
  }

  const gaps = foundingGaps(draft) ?? [];
  if (flags.allowIncomplete !== true && gaps.some((it) => it.isRequired)) {
    throw new CliError(
      "NETWORK_INCOMPLETE",
      EXIT.usage,
      "this network could not take a sealed order, so no file was created",
      [
        ...gapLines(gaps),
        REPEAT,
        "An organisation without a node can be a founder too, with --no-validator.",
        "To appoint the others by vote instead, which takes days, pass --allow-incomplete.",
      ].join("\n"),
    );
  }

  const operators = requests.filter(hasValidator);
  const peers = operators.map((it) => ({ key: it.validatorKey, addresses: [it.address] }));
  const network = await sealNetworkFile({ genesis: draft.json, peers, secret: plan.secret }, operators);
  const file = flags.out ?? `${plan.name}.network.json`;
  saveOutput(file, `${JSON.stringify(network.json, undefined, 2)}\n`);

  printNetwork(session, network);
  session.out.note(
    "",
    `Created ${file}. Send it to every member. Only the validators can decrypt its ledger secret.`,
    `Each member, including you, runs: touchmark node setup join ${file}`,
  );
});
