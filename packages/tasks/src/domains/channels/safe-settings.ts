/**
 * H-18: the roles, parameters and ledger version that a channel may start with. The creator chooses them alone, so
 * everything that is not listed here is unsafe. That includes each role and parameter that a later release adds.
 */

import { type ChannelGenesis, fundEntryOf, InputError } from "@touchmark/client";
import { formatParameter } from "@touchmark/client/text";
import { encode, equalBytes } from "@touchmark/core";
import {
  type GenesisBody,
  type GenesisParticipant,
  genesisParticipant,
  PARAMETER_NAMES,
  type ParameterName,
  parameterOf,
  type Role,
} from "@touchmark/state";
import type { TaskClient } from "../../runtime/client.ts";

/** Registrars can suspend and recover accounts. Issuers and attestors control a currency that no pool backs. */
export const SAFE_ROLES: readonly Role[] = [
  "standards",
  "certifier",
  "auditor",
  "designer",
  "maker",
  "supplier",
  "carrier",
  "financier",
  "arbiter",
  "sealIssuer",
  "sealVerifier",
];

/** How a parameter may differ from its default, within the ledger's bounds. */
const SAFE_CHANGES: Readonly<Partial<Record<ParameterName, "higher" | "lower" | "any">>> = {
  // The parties see and sign these terms in each order.
  windowMin: "any",
  windowMax: "any",
  lateBpsMax: "any",

  // A longer period leaves a member more time to object, to dispute or to withdraw its money.
  recoveryDelay: "higher",
  noticeTerm: "higher",
  parametersDelay: "higher",
  roleDelay: "higher",
  versionDelay: "higher",
  fundDelay: "higher",

  // A lower limit could stop a member from sending its withdrawal.
  quotaOps: "higher",
  openObjectsMax: "higher",
  dailyBudgetMiB: "higher",
  stateQuotaMiB: "higher",
  storageQuotaMiB: "higher",
  importMiB: "higher",
  importObjects: "higher",

  fundBps: "lower",
  arbiterFeeMin: "lower",

  // L-1040: every value within the bounds is safe.
  viewTimeout: "any",
  idleInterval: "any",
};

function roleProblems({ name = "a participant", roles }: GenesisParticipant): readonly string[] {
  const unsafe = roles.filter((it) => !SAFE_ROLES.includes(it));
  return unsafe.map((role) => `${name} has the role ${role}`);
}

/** Throws if a request to join a channel asks for a role with power over other members' money. */
export function requireSafeRoles(entry: GenesisParticipant): void {
  const problems = roleProblems(entry);
  if (problems.length === 0) return;

  throw new InputError(
    `the request is unsafe for the other members: ${problems.join("; ")}`,
    "Make a new request without that role. The members can grant it later, with a proposal in the channel.",
    "ROLE_NOT_GRANTABLE",
  );
}

function parameterProblems({ parameters }: GenesisBody, name: ParameterName): readonly string[] {
  const { number, defaultValue } = parameterOf(name);
  const value = parameters.find((it) => it.number === number)?.value.value ?? defaultValue;
  if (value === defaultValue) return [];

  const allowed = SAFE_CHANGES[name];
  const change = value > defaultValue ? "higher" : "lower";
  if (allowed === "any" || allowed === change) return [];

  const bound = allowed === undefined ? "" : { higher: "at least ", lower: "at most " }[allowed];
  return [`${name} is ${formatParameter(value)}, but must be ${bound}${formatParameter(defaultValue)}`];
}

/** Under a member's name, the fund would receive the payments that are sent to that name. */
function fundProblems({ name, fund, participants }: GenesisBody): readonly string[] {
  const expected = encode(genesisParticipant, fundEntryOf(name, fund));
  const isStandard = participants.some((it) => equalBytes(encode(genesisParticipant, it), expected));
  return isStandard ? [] : ["the name or the details of the community fund were changed"];
}

/** An earlier version lacks the later fixes, such as the quorum that a registrar's appointment needs. */
async function versionProblems(main: TaskClient, { ledgerVersion }: GenesisBody): Promise<readonly string[]> {
  const { active } = await main.ledgerVersions();
  if (ledgerVersion >= active) return [];
  return [`the ledger version is ${ledgerVersion}, but must be at least the main chain's ${active}`];
}

function unsafeGenesis(problems: readonly string[], advice: string): InputError {
  const message = `the channel's settings could let a few members take or freeze the deposits: ${problems.join("; ")}`;
  return new InputError(message, advice, "INVITATION_INVALID");
}

interface Joiner {
  /** Whether every founder has joined. */
  readonly isOpen: boolean;
  /** Whether the caller is or was a member, and only brings a new node. */
  readonly hasJoinedBefore: boolean;
}

/** Throws if the caller must not join. Warns of settings that a vote in the open channel may have changed. */
export async function checkChannelSettings(
  main: TaskClient,
  { body }: ChannelGenesis,
  { isOpen, hasJoinedBefore }: Joiner,
): Promise<void> {
  // A member that could not replace its node would lose the means to claim its money.
  if (isOpen && hasJoinedBefore) return;

  // L-39: the channel of a test chain takes over that chain's short waiting periods.
  const isTestChain = (await main.parameter("fastPeriods")) === 1;
  const checked = isTestChain ? [] : PARAMETER_NAMES;
  const problems = [
    ...body.participants.flatMap(roleProblems),
    ...checked.flatMap((name) => parameterProblems(body, name)),
    ...fundProblems(body),
    ...(await versionProblems(main, body)),
  ];
  if (problems.length === 0) return;

  if (!isOpen) {
    throw unsafeGenesis(
      problems,
      "The creator must create the channel again without these settings. The members can change most of them later, with a proposal in the channel.",
    );
  }

  const permanent = isTestChain ? [] : parameterProblems(body, "fastPeriods");
  if (permanent.length > 0) {
    throw unsafeGenesis(permanent, "Do not join. No vote can change this, so ask for a new channel.");
  }

  main.warn(
    `The channel started with unsafe settings: ${problems.join("; ")}. Before you deposit, check its current roles, parameters and ledger version on your own node.`,
  );
}
