/** Runs a maker unattended. */

import { Agent, type AgentEvent, type AgentPolicy, readPolicy } from "@touchmark/agent";
import { Journal } from "@touchmark/client/native";
import { shortIdText } from "@touchmark/client/text";
import { Duration, HOUR, MILLISECOND, type Signer } from "@touchmark/core";
import { machines } from "@touchmark/state";
import type { TaskClientOptions } from "@touchmark/tasks";
import { command, KEY_FLAG } from "../../session/command.ts";
import { ignoreHangUp } from "../../session/hang-up.ts";
import type { Invocation } from "../../session/invocation.ts";
import { runService } from "../../session/launcher.ts";
import { CliError, EXIT, usageError } from "../../terminal/errors.ts";
import { readText } from "../../terminal/files.ts";
import { parseDuration } from "../../terminal/flags.ts";

const INTERVAL_MIN = Duration.of(100n * MILLISECOND);
const KIND_WIDTH = "cancelled".length;

const DETAILS = `The agent bids on RFQs, accepts orders, buys material, parts and inspections, books machines, assembles and ships. It never asks for confirmation. It waits for the steps that need a person, which your inbox shows. Stop it at any time: with the same --home it continues without repeating an action.

It never disputes an order, and never approves a proposal or a ruling. If an item in your inbox needs a decision, it prints an alert with the outcome and the deadline, and repeats it every hour. With --until-idle, it then exits with an error. It also prints an alert for work that is due within two days.

It also releases the keys of your files that have no custodians, and renews key shares. Without a policy it does only that and prints alerts, and needs no maker role.

A policy is a YAML file:

  currency: EUR
  machines: [mia-printer]
  simulate: false           # true: report jobs as done at once
  lead-time: 2d             # for production, once the parts are there
  buyers: [cy]              # optional; the default is any buyer
  designs: [Wheel module]   # optional; the default is any design
  standards: [ISO 9001]     # optional; the certificates that you can get
  pricing:
    per-unit: 1.00          # labour and machine time
    margin: 20%
    materials: { PLA: 25.00/kg, bearing: 0.40/pcs }
    services: { seal: 0.50, oven: 0.30 }   # optional; steps by your people
  purchasing:               # optional; the default is to use only stock
    materials: { black PLA: [sue/PLA-BLACK, sam/FIL-1] }
    delivery: 2d
  inspection:               # optional; for designs that require one
    laboratory: ivo
    fee: 2.00               # for each unit
    lead-time: 1d
  sourcing:                 # optional; the default is to make all parts
    suppliers: [max]        # paid as soon as they have shipped
    premium: 50%            # the most above your own price for a part
    bidding: 1h
    delivery: 4d
  limits:                   # bonds, royalties, fees and all purchases
    per-order: 100.00
    per-day: 500.00
    open-orders: 5

With purchasing or inspection, the agent needs a key whose spending the ledger limits. The second command lets that key check the addresses of shop orders:

  touchmark participant staff appoint agent --role integration --limit 500 --period 1d
  touchmark participant message share`;

interface AgentFlags {
  readonly check?: true;
  readonly untilIdle?: true;
  readonly interval: string;
}

/** Unlocks the keys at the start, because nobody is there to type a passphrase later. */
async function unlockMachines(cli: Invocation, policy: AgentPolicy): Promise<TaskClientOptions["localKey"]> {
  const signers: Signer[] = [];
  for (const id of policy.simulate ? policy.machines : []) {
    const { key, serial } = await cli.client.require(machines, id);
    const signer = await cli.signerFor(key);
    if (signer === undefined) {
      throw usageError(
        `the policy simulates production, but the key of ${serial} is not in your key store`,
        "Set `simulate: false` if the machine reports its own jobs.",
      );
    }
    signers.push(signer);
  }
  return (key) => Promise.resolve(signers.find((it) => Buffer.compare(it.publicKey, key) === 0));
}

function print({ out }: Invocation, { kind, subject, message }: AgentEvent): void {
  const about = subject === undefined ? "" : `${shortIdText(subject)}  `;
  out.log({ kind, subject, message }, `${kind.padEnd(KIND_WIDTH)}  ${about}${message.replaceAll("\n", " ")}`);
}

async function runUntilIdle(agent: Agent): Promise<void> {
  await agent.runUntilIdle();
  if (agent.hasAlerts) {
    throw new CliError(
      "AGENT_ALERT",
      EXIT.network,
      "an item in your inbox needs your decision",
      "See the lines marked as alerts.",
    );
  }
  if (agent.hasFailures) {
    throw new CliError("AGENT_FAILED", EXIT.network, "a step failed", "See the lines marked as errors.");
  }
}

export const addAgentCommands = command("production agent [policy]", {
  summary: "Run a maker unattended, within the prices and limits of a policy file",
  details: DETAILS,
  examples: [
    "production agent policy.yaml --check --as mia",
    "production agent policy.yaml --as agent --for mia",
  ],
  argument: "The policy file",
  flags: [
    ["--check", "Check the policy and exit"],
    ["--until-idle", "Exit when nothing more can be done now"],
    ["--interval <duration>", "How often to look for work", "5s"],
    KEY_FLAG,
  ],
}).onRead(async (cli, path: string | undefined, flags: AgentFlags) => {
  const { client, session } = cli;
  ignoreHangUp(session);

  const interval = parseDuration("--interval", flags.interval, INTERVAL_MIN, Duration.of(HOUR));
  const policy =
    path === undefined ? undefined : await readPolicy(client, path, await readText(session.io, path));
  const machineKeys = policy && (await unlockMachines(cli, policy));
  if (flags.check && policy === undefined) throw usageError("there is no policy to check", "Name its file.");
  if (flags.check) return cli.done({ message: "The policy is valid.", next: [`production agent ${path}`] });

  const key = await client.signer();
  const store = Journal.unattendedStore(session.journalHome);
  const options = { policy, machineKeys, store, onEvent: (it: AgentEvent) => print(cli, it) };
  await runService(session, [client], async (signal) => {
    const agent = await Agent.open({ ...client.options, key, signal }, options);
    if (flags.untilIdle) return await runUntilIdle(agent);
    cli.out.note("The agent is running. Press Ctrl-C to stop it.");
    await agent.run(Number(interval / MILLISECOND));
  });
});
