/** Creates a devnet with the parameters of all domains. */
import { existsSync } from "node:fs";
import { join } from "node:path";
import { genesisDomains, genesisParameter, InputError } from "@touchmark/client";
import { newKey } from "@touchmark/client/keys";
import { listenHostOf, type NodeHost, peerAddressOf } from "@touchmark/client/native";
import { must } from "@touchmark/core";
import { founderOf, operatorOf } from "./companies.ts";
import {
  CURRENCY,
  CURRENCY_DECIMALS,
  createChain,
  DEFAULT_PORT_BASE,
  DEFAULT_VALIDATORS,
  type Devnet,
  type DevnetPlan,
  findDevnet,
  initNode,
  type NodeInitialiser,
  nodeInitialiser,
} from "./devnet-home.ts";
import { DOMAINS } from "./domains.ts";
import { PARTICIPANTS } from "./participants.ts";

/**
 * L-39: delays last seconds. A period in which a participant must act lasts long enough for a person to type the command.
 * `windowMin` and `revealMin` are only lower bounds for periods that a buyer chooses.
 */
const PARAMETERS = {
  fastPeriods: "1",
  admissionsPerHour: "100",
  // N-157: a devnet must still work after months without use.
  trustPeriod: "3650d",
  parametersDelay: "2s",
  roleDelay: "2s",
  versionDelay: "2s",
  fundDelay: "30s",
  windowMin: "1s",
  revealMin: "1s",
  settlementDelay: "10m",
  rotationObjection: "1m",
  recoveryKeyDelay: "30s",
  recoveryDelay: "1m",
  recoveryCooldown: "10m",
  suspensionTerm: "10m",
  noticeTerm: "10m",
  rulingTerm: "1h",
  contestTerm: "1h",
  caseAnswerTerm: "1s",
  drawRejectionTerm: "10s",
  appealTerm: "10s",
  caseTerm: "1h",
  challengeTerm: "10m",
  redemptionTerm: "1h",
} as const;

export function devnetParameters() {
  return [PARAMETERS, ...DOMAINS.map((it) => it.parameters ?? {})]
    .flatMap((it) => Object.entries(it))
    .map(([name, value]) => genesisParameter(name, value, true));
}

/** Opens the devnet in a directory, creating it if necessary. */
export async function openDevnet(
  host: NodeHost,
  plan: DevnetPlan,
  initialise = nodeInitialiser(host),
): Promise<Devnet> {
  const existing = findDevnet(plan);
  if (existing !== undefined) return existing;
  if (existsSync(plan.directory) && existsSync(join(plan.directory, "nodes.new"))) {
    throw new InputError(
      `${plan.directory} contains a partly created devnet`,
      "Delete the directory, or choose another with --home.",
    );
  }
  // A new devnet would replace this genesis and its ledger secret, or mix its files with a node's.
  const genesis = ["genesis.json", "config/genesis.json"]
    .map((it) => join(plan.directory, it))
    .find(existsSync);
  if (genesis !== undefined) {
    throw new InputError(`${genesis} belongs to another chain`, "Choose an empty directory for the devnet.");
  }
  return await createDevnet(plan, initialise);
}

/** `parameters` are added to the devnet's own. */
export async function createDevnet(
  { directory, ...plan }: DevnetPlan,
  initialise: NodeInitialiser,
  parameters: ReturnType<typeof devnetParameters> = [],
): Promise<Devnet> {
  const { validators = DEFAULT_VALIDATORS, portBase = DEFAULT_PORT_BASE, access = "members" } = plan;
  const isDemo = plan.isDemo === true;
  const operators = Array.from({ length: validators }, (_, index) => operatorOf(index, isDemo));
  const others = Object.entries(PARTICIPANTS).map(([key, { roles }]) => founderOf(key, roles, isDemo));
  const people = [...others, ...operators].map((it) => ({ ...it, secret: newKey() }));

  return await createChain(
    initialise,
    { directory, portBase, access, people, operators: operators.map((it) => it.name) },
    {
      name: "devnet",
      domains: plan.domains ?? genesisDomains("all"),
      currencies: [{ code: CURRENCY, decimals: CURRENCY_DECIMALS }],
      parameters: [
        ...devnetParameters(),
        ...(access === "public" ? [genesisParameter("publicReads", "1")] : []),
        ...parameters,
      ],
    },
  );
}

/** Like `openDevnet`, for validators that each run on their own host or in their own container. */
export function openTestnet(
  host: NodeHost,
  plan: Omit<DevnetPlan, "validators">,
  names: readonly string[],
): Promise<Devnet> {
  return openDevnet(host, { ...plan, validators: names.length }, (network, index) => {
    const { portBase } = network;
    const addresses = names.map((it) => peerAddressOf(it, portBase + 1));
    const name = must(names[index], "the validator's host");
    const flags = [
      ...["p2p", "api", "metrics"].flatMap((it) => [`--${it}-host`, listenHostOf(name)]),
      ...["--p2p-announce", peerAddressOf(name, portBase + 1)],
      ...["--api-hosts", `${name},localhost`, "--api-allow-insecure", "true"],
    ];
    initNode(host, network, index, portBase, { addresses, flags });
  });
}
