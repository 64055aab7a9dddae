/** The kinds of proposal (G-5), the fields that each one needs, and how a filled-in form becomes a proposal. */
import { InputError } from "@touchmark/client";
import { blobSource } from "@touchmark/client/files";
import { parseMoney } from "@touchmark/client/text";
import { Height, type Id } from "@touchmark/core";
import {
  type Action,
  type ParameterName,
  type Role,
  STORAGE_LIMIT_MIB_MAX,
  VERSION_MAX,
} from "@touchmark/state";
import { resolveParticipant, type WorkflowClient } from "@touchmark/tasks";
import {
  activationHeight,
  openProposal,
  type ProposalInput,
  parameterAction,
  proposeSpending,
  validatorAction,
} from "@touchmark/tasks/governance";
import { operationNamed } from "@touchmark/tasks/identity";
import { resolveRecall } from "@touchmark/tasks/recalls";
import {
  type DurationText,
  inDays,
  parseDuration,
  parseOptionalDuration,
} from "../ui/forms/duration-field.tsx";

/**
 * The form sets `fundBps` like any other parameter. A channel's members change with `touchmark channel add` and
 * `touchmark channel remove`, which also handle the member's node.
 */
export type ProposalKind = Exclude<Action["kind"], "fundBps" | "member.add" | "member.remove">;

export interface Draft {
  readonly kind: ProposalKind;
  readonly parameter: ParameterName;
  readonly value: string;
  readonly participant: string;
  readonly role: Role;
  readonly validFor: DurationText;
  readonly currency: string;
  readonly issuer: string;
  readonly attestor: string;
  readonly decimals: string;
  readonly amount: string;
  readonly operation: string;
  readonly recall: string;
  readonly parked: string;
  readonly pause: DurationText;
  readonly version: string;
  readonly height: string;
  readonly dailyBudget: string;
  readonly stateQuota: string;
  readonly file: File | undefined;
  readonly votingPeriod: DurationText;
}

export function emptyDraft(kind: ProposalKind): Draft {
  const people = {
    participant: "",
    role: "arbiter",
    validFor: inDays(""),
    issuer: "",
    attestor: "",
  } as const;
  const money = { currency: "", decimals: "2", amount: "" };
  const ledger = {
    parameter: "fundBps",
    value: "",
    operation: "",
    recall: "",
    parked: "",
    pause: inDays(""),
    version: "",
    height: "",
    dailyBudget: "",
    stateQuota: "",
  } as const;
  return { kind, ...people, ...money, ...ledger, file: undefined, votingPeriod: inDays("") };
}

export const KIND_LABELS: Readonly<Record<ProposalKind, string>> = {
  "params.set": "Change a parameter",
  "storage.set": "Raise a participant's storage limits",
  "fund.spend": "Pay from the community fund",
  "role.grant": "Grant a role",
  "role.withdraw": "Withdraw a role",
  "participant.suspend": "Suspend a participant",
  "participant.reinstate": "Reinstate a participant",
  "recovery.stop": "Stop the recovery of an account",
  "recall.withdraw": "Withdraw a recall",
  "arbiter.add": "Add an arbiter",
  "arbiter.remove": "Remove an arbiter",
  "validator.add": "Add a validator",
  "validator.remove": "Remove a validator",
  "currency.license": "Create a currency",
  "currency.pause": "Pause a currency",
  "currency.resume": "Resume a currency",
  "kind.withdraw": "Disable an operation",
  "kind.restore": "Enable an operation",
  "version.activate": "Activate a ledger version",
  "timer.pause": "Pause deadlines",
  "timer.retry": "Retry the parked timers",
  "timer.refund": "Refund a parked timer",
};

const DECIMALS_MAX = 9;
const REQUEST_BYTES_MAX = 4_096;

function integerOf(label: string, text: string, min: number, max: number): number {
  const value = /^\d+$/.test(text.trim()) ? Number(text) : Number.NaN;
  if (value >= min && value <= max) return value;
  throw new InputError(`${label} is ${JSON.stringify(text)}`, `Enter a whole number from ${min} to ${max}.`);
}

/** An empty field means the parameter's value. */
function storageLimitOf(label: string, text: string): number {
  return text.trim() === "" ? 0 : integerOf(label, text, 0, STORAGE_LIMIT_MIB_MAX);
}

function fileOf({ file }: Draft): File {
  if (file === undefined) throw new InputError("no file is selected", "Choose a file.");
  return file;
}

function jsonOf(file: File): Promise<unknown> {
  const error = new InputError(
    `${file.name} is not a validator request`,
    "Ask the new operator for the request file.",
  );
  return new Response(file.slice(0, REQUEST_BYTES_MAX)).json().catch(() => Promise.reject(error));
}

async function actionOf(
  client: WorkflowClient,
  kind: Exclude<ProposalKind, "fund.spend">,
  draft: Draft,
): Promise<ProposalInput["action"]> {
  const find = (text: string) => resolveParticipant(client, text.trim());
  switch (kind) {
    case "params.set":
      return await parameterAction(client, { name: draft.parameter, value: draft.value.trim() });
    case "storage.set":
      return {
        kind,
        participant: await find(draft.participant),
        dailyBudgetMiB: storageLimitOf("the daily budget", draft.dailyBudget),
        stateQuotaMiB: storageLimitOf("the state quota", draft.stateQuota),
      };
    case "role.grant": {
      const validFor = parseOptionalDuration("Valid for", draft.validFor);
      return { kind, participant: await find(draft.participant), role: draft.role, validFor };
    }
    case "role.withdraw":
      return { kind, participant: await find(draft.participant), role: draft.role };
    case "validator.add":
      return validatorAction(client, await jsonOf(fileOf(draft)));
    case "currency.license": {
      const decimals = integerOf("the number of decimals", draft.decimals, 0, DECIMALS_MAX);
      const [issuer, attestor] = await Promise.all([find(draft.issuer), find(draft.attestor)]);
      return { kind, currency: draft.currency.trim().toUpperCase(), issuer, attestor, decimals };
    }
    case "currency.pause":
    case "currency.resume":
      return { kind, currency: (await client.currency(draft.currency)).code };
    case "kind.withdraw":
    case "kind.restore":
      return { kind, operation: operationNamed(draft.operation) };
    case "recall.withdraw":
      return { kind, recall: await resolveRecall(client, draft.recall.trim()) };
    case "timer.pause":
      return { kind, duration: parseDuration("Pause for", draft.pause) };
    case "timer.retry":
      return { kind };
    case "timer.refund":
      return { kind, parked: integerOf("the timer", draft.parked, 1, Number.MAX_SAFE_INTEGER) };
    case "version.activate": {
      const height =
        draft.height.trim() === ""
          ? await activationHeight(client)
          : Height.of(integerOf("the height", draft.height, 1, Height.max));
      return { kind, version: integerOf("the version", draft.version, 2, VERSION_MAX), height };
    }
    default:
      return { kind, participant: await find(draft.participant) };
  }
}

export async function proposeDraft(
  client: WorkflowClient,
  draft: Draft,
): Promise<{ readonly proposal: Id<"prop"> }> {
  const votingPeriod = parseOptionalDuration("Voting period", draft.votingPeriod);
  if (draft.kind !== "fund.spend")
    return await openProposal(client, { action: await actionOf(client, draft.kind, draft), votingPeriod });
  const file = fileOf(draft);
  const format = await client.currency(draft.currency);
  return await proposeSpending(client, {
    to: await resolveParticipant(client, draft.participant.trim()),
    amount: parseMoney(draft.amount.trim(), format),
    currency: format.code,
    document: { source: blobSource(file), name: file.name },
    votingPeriod,
  });
}
