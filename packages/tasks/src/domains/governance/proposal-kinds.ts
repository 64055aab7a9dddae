/** One task for each kind of proposal (G-5). The tasks of a channel propose changes of its members. */

import { InputError } from "@touchmark/client";
import { digestOfSource } from "@touchmark/client/files";
import { hexToBytes, type Id, idFromText, isRejection, MINUTE, validate } from "@touchmark/core";
import {
  type CustomModuleEntry,
  currencies,
  customModuleEntry,
  FIRST_VERSION_WITH_DIGEST,
  LEDGER_VERSION,
  type LimitName,
  OPTIONAL_DOMAIN_NAMES,
  PARAMETER_NAMES,
  PARAMETERS,
  parameterOf,
  ROLES,
  recalls,
  TRADING_ROLES,
  VERSION_MAX,
} from "@touchmark/state";
import { task } from "../../declarations/task.ts";
import { field } from "../../fields/field.ts";
import { keyRequestField, verifyKeyRequest } from "../../fields/key-requests.ts";
import { roleField } from "../../fields/roles.ts";
import type { TaskClient } from "../../runtime/client.ts";
import { Field } from "../../runtime/field.ts";
import { suggest } from "../../runtime/task-runner.ts";
import { storeFile } from "../../shared/files/store-file.ts";
import { disableableOperations, operationNamed } from "../identity/scopes.ts";
import {
  DIGEST_FIELD,
  defaultDigest,
  isScheduledUpgrade,
  requireSupport,
  TIMING_FIELDS,
  upgradeTiming,
} from "./activation.ts";
import { enabledParameters, parameterAction } from "./parameters.ts";
import { listParkedTimers, parkedSubjects } from "./parked-timers.ts";
import { proposalTask, VOTING_FIELDS } from "./proposal-task.ts";
import { isVoter, submitProposal } from "./proposals.ts";
import { proposalOutput, reportProposal } from "./reads.ts";

const DECIMALS_MAX = 9;

function plainOptions(values: readonly string[]) {
  return values.map((value) => ({ value, label: value }));
}

const participantField = field.participant("Participant").positional();

const currencyField = field
  .parsed<string>("Currency", "The currency's code", {
    control: {
      kind: "options",
      load: async ({ api }) => plainOptions((await api.list(currencies, {})).items.map((it) => it.id)),
    },
    parse: async (code, { client }) => (await client.currency(code)).code,
  })
  .positional();

const operationField = field
  .parsed<number>("Operation", "The operation's name, such as lot.merge", {
    control: {
      kind: "options",
      load: async () => plainOptions(disableableOperations().toSorted()),
    },
    parse: operationNamed,
  })
  .positional();

export const proposeParameter = proposalTask({
  verb: "set",
  title: "Change a parameter",
  summary: "Change a governance parameter",
  example: "holdMax 365d",
  input: {
    parameter: field
      .parsed<string>("Parameter", "A name from the list of parameters", {
        control: {
          kind: "options",
          load: async (client) =>
            plainOptions((await enabledParameters(client)).filter((it) => parameterOf(it).by !== "genesis")),
        },
        parse: (it) => it,
      })
      .positional(),
    value: field
      .text("New value", "A number, a duration with its unit, or the word default")
      // The control for durations has no unit below a minute.
      .inForm((textOf) =>
        PARAMETER_NAMES.some(
          (it) =>
            it === textOf("parameter") && parameterOf(it).unit === "duration" && parameterOf(it).max > MINUTE,
        )
          ? { kind: "duration" }
          : undefined,
      )
      .positional(),
  },
  action: ({ parameter, value }, client) => parameterAction(client, { name: parameter, value }),
});

function limitField(name: LimitName, label: string) {
  return field
    .integer(label, `${label}, or 0 for the limit that applies to everyone`, 0, PARAMETERS[name].max)
    .default("0");
}

export const proposeLimits = proposalTask({
  verb: "set-limits",
  title: "Raise a participant's limits",
  summary: "Replace one participant's limits for storage, work and open records",
  example: "mia --daily-mib 2048 --state-mib 8192 --work 200000",
  input: {
    participant: participantField,
    dailyBudgetMiB: limitField("dailyBudgetMiB", "Daily budget in MiB").flag("daily-mib"),
    stateQuotaMiB: limitField("stateQuotaMiB", "State quota in MiB").flag("state-mib"),
    quotaOps: limitField("quotaOps", "Quota units in 20 seconds").flag("work"),
    openObjectsMax: limitField("openObjectsMax", "Open records").flag("open-records"),
  },
  action: ({ participant, dailyBudgetMiB, stateQuotaMiB, quotaOps, openObjectsMax }) => ({
    kind: "limits.set",
    participant,
    dailyBudgetMiB,
    stateQuotaMiB,
    quotaOps,
    openObjectsMax,
  }),
});

export const proposeSpending = task({
  name: "governance.proposal.create.spend",
  localReason: "severalSteps",
  operations: ["proposal.open"],
  audience: ["operator"],
  title: "Pay from the community fund",
  summary: "Pay from the community fund",
  details: "This opens a proposal, which members can veto. You must operate a validator.",
  examples: ["ada 1.00EUR grant.pdf --as operator-0"],
  input: {
    to: field.participant("Recipient").flag("participant").positional(),
    amount: field.money("Amount").positional(),
    currency: field.currency(),
    document: field
      .file("Justification", "This document is published, so that members can read it before they vote")
      .positional(),
    ...VOTING_FIELDS,
  },
  async execute(
    client,
    { to, amount, currency, document, votingPeriod },
    run,
  ): Promise<{ readonly proposal: Id<"prop">; readonly file: Id<"file"> }> {
    const digest = document.digest ?? (await digestOfSource(document.source, client.hasher));
    // The proposal comes first, so that a cancelled or refused one publishes nothing.
    const opened = await submitProposal(
      client,
      run,
      () => ({ kind: "fund.spend", to, amount, currency, digest }),
      votingPeriod,
    );
    return { ...opened, file: (await storeFile(client, { ...document, digest, isPublic: true }, run)).id };
  },
  async report({ client, input, result }) {
    const rest = await reportProposal(client, result.proposal, input.wait);
    return {
      message: "Opened the proposal.",
      ...rest,
    };
  },
  output: (out) => ({ ...proposalOutput(out), file: out.id("File", "file", (it) => it.result.file) }),
});

export const proposeRoleGrant = proposalTask({
  verb: "grant-role",
  title: "Grant a role",
  summary: "Grant a role that a registrar cannot grant",
  example: "dave arbiter",
  input: {
    participant: participantField,
    role: roleField(
      "Role",
      "A registrar grants the trading roles, such as designer and maker",
      ROLES.filter((it) => !TRADING_ROLES.has(it)),
    ).positional(),
    validFor: field
      .deadline("Valid for", "How long the role lasts, from now. By default it does not expire")
      .optional()
      .flag("expires"),
  },
  action: ({ participant, role, validFor }, client) => ({
    kind: "role.grant",
    participant,
    role,
    until: validFor === undefined ? undefined : client.after(validFor),
  }),
});

export const proposeRoleRevocation = proposalTask({
  verb: "revoke-role",
  title: "Revoke a role",
  summary: "Revoke any role",
  example: "moe maker",
  input: { participant: participantField, role: roleField("Role", undefined, ROLES).positional() },
  action: ({ participant, role }) => ({ kind: "role.withdraw", participant, role }),
});

export const proposeSuspension = proposalTask({
  verb: "suspend",
  title: "Suspend a participant",
  summary: "Suspend a participant indefinitely",
  example: "moe",
  input: { participant: participantField },
  action: ({ participant }) => ({ kind: "participant.suspend", participant }),
});

export const proposeReinstatement = proposalTask({
  verb: "reinstate",
  title: "Reinstate a participant",
  summary: "End any suspension",
  example: "moe",
  input: { participant: participantField },
  action: ({ participant }) => ({ kind: "participant.reinstate", participant }),
});

export const proposeRecoveryStop = proposalTask({
  verb: "stop-recovery",
  title: "Stop the recovery of an account",
  summary: "Stop the recovery of an account",
  example: "dana",
  input: { participant: participantField },
  action: ({ participant }) => ({ kind: "recovery.stop", participant }),
});

export const proposeRecallCancellation = proposalTask({
  verb: "cancel-recall",
  title: "Cancel a recall",
  summary: "Cancel a recall, a block or a quality warning",
  example: "rcll1…",
  input: {
    recall: field
      .record(recalls, {
        where: async (it, { client }) => it.status !== "WITHDRAWN" && (await isVoter(client)),
      })
      .positional(),
  },
  action: ({ recall }) => ({ kind: "recall.withdraw", recall }),
});

export const proposeIssuerRecallsCancellation = proposalTask({
  verb: "cancel-all-recalls",
  title: "Cancel all recalls of an issuer",
  summary: "Cancel a participant's recalls, blocks and warnings about other companies' goods",
  example: "ada",
  input: { participant: participantField },
  action: ({ participant }) => ({ kind: "recall.withdrawAll", participant }),
});

export const proposeArbiter = proposalTask({
  verb: "add-arbiter",
  title: "Add an arbiter",
  summary: "Let orders name a participant that has the role arbiter",
  example: "dave",
  input: { participant: participantField },
  action: ({ participant }) => ({ kind: "arbiter.add", participant }),
});

export const proposeArbiterRemoval = proposalTask({
  verb: "remove-arbiter",
  title: "Remove an arbiter",
  summary: "Stop new orders from naming an arbiter",
  example: "backup",
  input: { participant: participantField },
  action: ({ participant }) => ({ kind: "arbiter.remove", participant }),
});

export const proposeValidator = proposalTask({
  verb: "add-validator",
  title: "Add a validator",
  summary: "Add a validator, from its operator's request",
  example: "validator.json",
  input: {
    request: keyRequestField(
      "validator",
      "Validator request",
      "The file that the new operator created on its node",
    ),
  },
  action: ({ request }, client) => {
    verifyKeyRequest(client, request);
    return {
      kind: "validator.add",
      participant: request.participant,
      key: request.key,
      proof: request.proof,
    };
  },
});

export const proposeValidatorRemoval = proposalTask({
  verb: "remove-validator",
  title: "Remove a validator",
  summary: "Remove the validator that a participant operates",
  example: "operator-3",
  input: { participant: participantField },
  action: ({ participant }) => ({ kind: "validator.remove", participant }),
});

const NODE_KEY_BYTES = 32;

const nodeKeyField = field
  .parsed<Uint8Array>("Node key", "The follower's public key, in hexadecimal", {
    argument: "key",
    parse(text) {
      const key = hexToBytes(text.toLowerCase());
      if (key?.length === NODE_KEY_BYTES) return key;
      throw new InputError(
        `a node's key has ${2 * NODE_KEY_BYTES} hex digits`,
        "Use the key that the node printed when its home was created.",
      );
    },
  })
  .positional();

export const proposeFollower = proposalTask({
  verb: "add-follower",
  title: "Add a follower",
  summary: "Let a node that a participant operates receive the whole ledger",
  example: "mia NODE_KEY",
  input: { participant: participantField, key: nodeKeyField },
  action: ({ participant, key }) => ({ kind: "follower.add", participant, key }),
});

export const proposeFollowerRemoval = proposalTask({
  verb: "remove-follower",
  title: "Remove a follower",
  summary: "Make every node disconnect a follower",
  example: "NODE_KEY",
  input: { key: nodeKeyField },
  action: ({ key }) => ({ kind: "follower.remove", key }),
});

export const proposeCurrency = proposalTask({
  verb: "add-currency",
  title: "Create a currency",
  summary: "Create a currency",
  example: "USD --issuer bank --attestor attestor",
  input: {
    code: field.text("Currency code", "For example USD").positional(),
    issuer: field.participant("Issuer", "Mints the currency. It needs the role issuer", "issuer"),
    attestor: field.participant(
      "Attestor",
      "Confirms the reserves. It must be independent, and have the role attestor",
      "attestor",
    ),
    decimals: field.integer("Decimal places", undefined, 0, DECIMALS_MAX).default("2"),
  },
  action: ({ code, issuer, attestor, decimals }) => ({
    kind: "currency.license",
    currency: code.toUpperCase(),
    issuer,
    attestor,
    decimals,
  }),
});

export const proposeCurrencyPause = proposalTask({
  verb: "pause-currency",
  title: "Pause a currency",
  summary: "Pause a currency",
  example: "EUR",
  input: { currency: currencyField },
  action: ({ currency }) => ({ kind: "currency.pause", currency }),
});

export const proposeCurrencyResumption = proposalTask({
  verb: "resume-currency",
  title: "Resume a currency",
  summary: "Resume a paused currency",
  example: "EUR",
  input: { currency: currencyField },
  action: ({ currency }) => ({ kind: "currency.resume", currency }),
});

export const proposeWithdrawalRefund = proposalTask({
  verb: "refund-withdrawal",
  title: "Refund an abandoned withdrawal",
  summary: "Refund a withdrawal that its issuer has locked and never paid",
  example: "hold1…",
  input: {
    // Validators cannot read the hold, so it is not looked up.
    hold: field
      .parsed<Id<"hold">>("Withdrawal", "The full id of the hold", {
        argument: "hold",
        parse(text) {
          const id = idFromText("hold", text);
          if (!isRejection(id)) return id;
          throw new InputError(
            `invalid id ${JSON.stringify(text)}`,
            "Expected an id that starts with hold1.",
          );
        },
      })
      .positional(),
  },
  action: ({ hold }) => ({ kind: "redemption.release", hold }),
});

export const proposeDisabling = proposalTask({
  verb: "disable",
  title: "Disable an operation",
  summary: "Disable an operation",
  example: "lot.merge",
  input: { operation: operationField },
  action: ({ operation }) => ({ kind: "kind.withdraw", operation }),
});

export const proposeEnabling = proposalTask({
  verb: "enable",
  title: "Enable an operation",
  summary: "Enable a disabled operation",
  example: "lot.merge",
  input: { operation: operationField },
  action: ({ operation }) => ({ kind: "kind.restore", operation }),
});

export const proposeDomain = proposalTask({
  verb: "enable-domain",
  title: "Enable a domain",
  summary: "Add an optional domain to the network. It cannot be removed again",
  example: "shop",
  input: { domain: field.choice("Domain", undefined, OPTIONAL_DOMAIN_NAMES).positional() },
  action: ({ domain }) => ({ kind: "domain.enable", domain }),
});

export const proposeVersion = proposalTask({
  verb: "activate-version",
  title: "Activate a ledger version",
  summary: "Schedule the next ledger version, or change its time. Nodes that lack it stop when it starts",
  example: `${LEDGER_VERSION + 1} --in 21d --digest ${"5e".repeat(32)} --allow-unsupported`,
  input: {
    version: field.integer("Ledger version", "The active version plus one", 2, VERSION_MAX).positional(),
    digest: DIGEST_FIELD,
    ...TIMING_FIELDS,
    allowUnsupported: field.flag(
      "Allow an unsupported version",
      "Propose it although too few validators support it yet",
    ),
  },
  action: async ({ version, allowUnsupported, ...input }, client) => {
    const { active } = await client.ledgerVersions();
    if (version !== active + 1) {
      throw new InputError(
        `the chain runs ledger version ${active}, so it cannot activate version ${version}`,
        `Propose version ${active + 1}. A chain is upgraded one version at a time.`,
      );
    }

    // The running version could not decode such a proposal.
    if (input.digest !== undefined && version < FIRST_VERSION_WITH_DIGEST) {
      throw new InputError(
        `a proposal for ledger version ${version} cannot name a digest`,
        "Leave the digest out.",
      );
    }

    const upgrade = { kind: "ledger", version } as const;
    const digest = input.digest ?? (await defaultDigest(client, version));
    const timing = await upgradeTiming(client, upgrade, input, digest);

    // Missing support is the usual reason for a postponement.
    const needsSupport = !allowUnsupported && !(await isScheduledUpgrade(client, upgrade, digest));
    if (needsSupport) await requireSupport(client, version, digest);

    return { kind: "version.activate", version, ...timing, digest };
  },
});

function parseModule(text: string): CustomModuleEntry {
  const [, name, version, digest = ""] = /^([@\w./-]+)@([\w.+-]+):(\w+)$/.exec(text) ?? [];
  const entry = validate(customModuleEntry, { name, version, digest: hexToBytes(digest) });
  if (!isRejection(entry)) return entry;
  throw new InputError(
    `invalid module ${JSON.stringify(text)}`,
    "Expected NAME@VERSION:DIGEST. Installing the package prints this reference.",
    "USAGE",
    {
      fix: suggest("channel.module.install", "PACKAGE"),
    },
  );
}

export const proposeModule = proposalTask({
  verb: "activate-module",
  title: "Activate a custom module",
  summary: "In a channel, schedule a new custom module, or new code for one that it runs",
  example: "tool-lending@1.0.1:DIGEST --in 10d --channel supply",
  input: {
    module: field.parsed("Module", "Its reference, NAME@VERSION:DIGEST", { parse: parseModule }).positional(),
    ...TIMING_FIELDS,
  },
  action: async ({ module, ...input }, client) => ({
    kind: "module.activate",
    module,
    ...(await upgradeTiming(client, { kind: "module", module }, input)),
  }),
});

export const proposeUpgradeCancellation = proposalTask({
  verb: "cancel-upgrade",
  title: "Cancel the scheduled upgrade",
  summary: "Cancel the scheduled ledger version or custom module, as soon as the vote passes",
  example: "",
  input: {},
  action: async (_, client) => {
    const { scheduled, active } = await client.ledgerVersions();
    if (scheduled !== undefined) return { kind: "upgrade.cancel" };
    throw new InputError(
      `no upgrade is scheduled, and ledger version ${active} is active`,
      "To stop an upgrade that is only proposed, vote against its proposal.",
      "NOT_FOUND",
    );
  },
});

export const proposeDeadlinePause = proposalTask({
  verb: "pause-deadlines",
  title: "Pause deadlines",
  summary: "Pause every period for a response, while a bug prevents participants from responding",
  example: "10d",
  input: { duration: field.duration("Pause for", "The pause cannot be ended early").positional() },
  action: ({ duration }) => ({ kind: "timer.pause", duration }),
});

export const proposeTimerRetry = proposalTask({
  verb: "retry-timers",
  title: "Retry the parked timers",
  summary: "Run every timer again that was parked because of a bug",
  example: "",
  input: {},
  action: () => ({ kind: "timer.retry" }),
});

async function parkedTimerOptions(client: TaskClient) {
  const { timers } = await listParkedTimers(client);
  return timers.map((it) => ({
    value: `${it.number}`,
    label: `${it.number}: ${it.name} of ${parkedSubjects(it)}`,
  }));
}

const timerNumber = field.integer(
  "Parked timer",
  "The timer's record ends, and its money returns to the payers",
  1,
  Number.MAX_SAFE_INTEGER,
);

export const proposeTimerRefund = proposalTask({
  verb: "refund-timer",
  title: "Refund a parked timer",
  summary: "Remove a parked timer, and return its money to the payers",
  example: "1",
  input: {
    number: new Field<number>(
      { ...timerNumber.kind, control: { kind: "options", load: parkedTimerOptions } },
      timerNumber.options,
    ).positional(),
  },
  action: ({ number }) => ({ kind: "timer.refund", parked: number }),
});
