/** The subcommands of `governance proposal create`, one for each kind of action (G-5). */

import { Height } from "@touchmark/core";
import { STORAGE_LIMIT_MIB_MAX, VERSION_MAX } from "@touchmark/state";
import {
  activationHeight,
  type ProposalInput,
  parameterAction,
  validatorAction,
} from "@touchmark/tasks/governance";
import { operationNamed } from "@touchmark/tasks/identity";
import { resolveRecall } from "@touchmark/tasks/recalls";
import { Option } from "commander";
import { type Invocation, parsePeriod } from "../session/invocation.ts";
import { parseRole } from "../session/roles.ts";
import { readJson } from "../terminal/files.ts";
import { parseInteger, requiredOption } from "../terminal/flags.ts";

const DECIMALS_MAX = 9;

type PlannedAction = ProposalInput["action"];

export interface FormFlags {
  readonly expires?: string;
  readonly issuer?: string;
  readonly attestor?: string;
  readonly decimals?: string;
  readonly height?: string;
  readonly in?: string;
  readonly dailyMib?: string;
  readonly stateMib?: string;
}

export interface ProposalForm {
  readonly usage: string;
  readonly summary: string;
  /** The arguments of an example. */
  readonly example: string;
  readonly options?: () => readonly Option[];
  action(cli: Invocation, args: readonly string[], flags: FormFlags): PlannedAction | Promise<PlannedAction>;
}

type AboutParticipant =
  | "validator.remove"
  | "participant.suspend"
  | "participant.reinstate"
  | "recovery.stop"
  | "arbiter.add"
  | "arbiter.remove";

function aboutParticipant(
  verb: string,
  kind: AboutParticipant,
  summary: string,
  example: string,
): ProposalForm {
  return {
    usage: `${verb} <participant>`,
    summary,
    example,
    action: async (cli, [name = ""]) => ({ kind, participant: await cli.participant(name) }),
  };
}

function aboutCurrency(
  verb: string,
  kind: "currency.pause" | "currency.resume",
  summary: string,
): ProposalForm {
  return {
    usage: `${verb} <currency>`,
    summary,
    example: "EUR",
    action: async ({ client }, [code]) => ({ kind, currency: (await client.currency(code)).code }),
  };
}

function aboutOperation(verb: string, kind: "kind.withdraw" | "kind.restore", summary: string): ProposalForm {
  return {
    usage: `${verb} <operation>`,
    summary,
    example: "lot.merge",
    action: (_, [name = ""]) => ({ kind, operation: operationNamed(name) }),
  };
}

export const PROPOSAL_FORMS: readonly ProposalForm[] = [
  {
    usage: "set <parameter> <value>",
    summary: "Change a parameter. See `touchmark parameter list`",
    example: "holdMax 365d",
    action: ({ client }, [name = "", value = ""]) => parameterAction(client, { name, value }),
  },
  {
    usage: "set-storage <participant>",
    summary: "Raise one participant's daily storage budget and state quota. Replaces both earlier values",
    example: "mia --daily-mib 2048 --state-mib 8192",
    options: () => [
      new Option("--daily-mib <count>", "The daily budget in MiB (default: the parameter dailyBudgetMiB)"),
      new Option("--state-mib <count>", "The state quota in MiB (default: the parameter stateQuotaMiB)"),
    ],
    action: async (cli, [name = ""], { dailyMib = "0", stateMib = "0" }) => ({
      kind: "storage.set",
      participant: await cli.participant(name),
      dailyBudgetMiB: parseInteger("--daily-mib", dailyMib, 0, STORAGE_LIMIT_MIB_MAX),
      stateQuotaMiB: parseInteger("--state-mib", stateMib, 0, STORAGE_LIMIT_MIB_MAX),
    }),
  },
  {
    usage: "grant-role <participant> <role>",
    summary: "Grant a role that a registrar cannot grant",
    example: "dave arbiter",
    options: () => [
      new Option("--expires <duration>", "How long the role lasts, from now (default: no expiry)"),
    ],
    action: async (cli, [name = "", role = ""], { expires }) => ({
      kind: "role.grant",
      participant: await cli.participant(name),
      role: parseRole(role),
      validFor: expires === undefined ? undefined : parsePeriod("--expires", expires),
    }),
  },
  {
    usage: "withdraw-role <participant> <role>",
    summary: "Withdraw any role",
    example: "moe maker",
    action: async (cli, [name = "", role = ""]) => ({
      kind: "role.withdraw",
      participant: await cli.participant(name),
      role: parseRole(role),
    }),
  },
  aboutParticipant("suspend", "participant.suspend", "Suspend a participant indefinitely", "moe"),
  aboutParticipant("reinstate", "participant.reinstate", "End any suspension", "moe"),
  aboutParticipant("stop-recovery", "recovery.stop", "Stop the recovery of an account", "dana"),
  {
    usage: "withdraw-recall <recall>",
    summary: "Withdraw a recall, and return its fund to the issuer",
    example: "rcll1q8x",
    action: async ({ client }, [recall = ""]) => ({
      kind: "recall.withdraw",
      recall: await resolveRecall(client, recall),
    }),
  },
  {
    usage: "pause-deadlines <duration>",
    summary: "Pause every period for a response, while a bug prevents participants from responding",
    example: "10d",
    action: (_, [duration = ""]) => ({ kind: "timer.pause", duration: parsePeriod("<duration>", duration) }),
  },
  {
    usage: "retry-timers",
    summary: "Run every parked timer again. See `touchmark timer list`",
    example: "",
    action: () => ({ kind: "timer.retry" }),
  },
  {
    usage: "refund-timer <number>",
    summary: "Remove a parked timer, and return its money to the payers",
    example: "1",
    action: (_, [number = ""]) => ({
      kind: "timer.refund",
      parked: parseInteger("<number>", number, 1, Number.MAX_SAFE_INTEGER),
    }),
  },
  aboutParticipant(
    "add-arbiter",
    "arbiter.add",
    "Let orders name a participant that has the role arbiter",
    "dave",
  ),
  aboutParticipant("remove-arbiter", "arbiter.remove", "Stop new orders from naming an arbiter", "backup"),
  {
    usage: "add-validator <request-file>",
    summary: "Add a validator, from the output of `touchmark validator request`",
    example: "validator.json",
    action: async ({ client, session }, [file = ""]) =>
      validatorAction(client, await readJson(session.io, file)),
  },
  aboutParticipant(
    "remove-validator",
    "validator.remove",
    "Remove the validator that a participant operates",
    "operator-3",
  ),
  {
    usage: "add-currency <code>",
    summary: "Create a currency",
    example: "USD --issuer bank --attestor attestor",
    options: () => [
      requiredOption("--issuer <participant>", "The participant that mints it"),
      requiredOption("--attestor <participant>", "The independent participant that attests its reserves"),
      new Option("--decimals <count>", "Number of decimal places").default("2"),
    ],
    action: async (cli, [code = ""], { issuer = "", attestor = "", decimals = "" }) => ({
      kind: "currency.license",
      currency: code.toUpperCase(),
      issuer: await cli.participant(issuer),
      attestor: await cli.participant(attestor),
      decimals: parseInteger("--decimals", decimals, 0, DECIMALS_MAX),
    }),
  },
  aboutCurrency("pause-currency", "currency.pause", "Pause a currency"),
  aboutCurrency("resume-currency", "currency.resume", "Resume a paused currency"),
  aboutOperation("disable", "kind.withdraw", "Disable an operation"),
  aboutOperation("enable", "kind.restore", "Enable a disabled operation"),
  {
    usage: "activate-version <version>",
    summary: "Activate a ledger version. Nodes that do not support it stop at its first block",
    example: "2 --in 21d",
    options: () => [
      new Option(
        "--in <duration>",
        "When to activate it, at the average block rate (default: twice versionDelay)",
      ),
      new Option(
        "--height <height>",
        "The first block of the new version, or +N for N blocks from now",
      ).conflicts("in"),
    ],
    action: async (cli, [version = ""], flags) => ({
      kind: "version.activate",
      version: parseInteger("version", version, 2, VERSION_MAX),
      height: await firstBlock(cli, flags),
    }),
  },
];

async function firstBlock({ client }: Invocation, { height, in: notice }: FormFlags): Promise<Height> {
  if (height === undefined)
    return await activationHeight(client, notice === undefined ? undefined : parsePeriod("--in", notice));
  const base = height.startsWith("+") ? (await client.ledgerVersions()).height : 0;
  return Height.of(base + parseInteger("--height", height.replace(/^\+/, ""), 1, Height.max - base));
}
