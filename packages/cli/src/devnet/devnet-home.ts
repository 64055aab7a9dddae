import { spawnSync } from "node:child_process";
import { existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import {
  buildGenesis,
  bytesToHex,
  idToText,
  Nanos,
  newKey,
  type SecretKey,
  signerOf,
} from "@touchmark/client";
import { writeKeyFile } from "@touchmark/client/native";
import { CliError, usage } from "../cli-error.ts";
import { EXIT } from "../exit-codes.ts";
import type { Io } from "../io.ts";
import { nodeEnv } from "../node-program.ts";

/**
 * N-95: a network on one machine: its folder has one genesis, the keys of everybody in it (without passphrases: it is
 * no network for real money), and a home for each node.
 */
export interface Devnet {
  readonly directory: string;
  readonly chainId: string;
  readonly portBase: number;
  readonly validators: number;
  /** The accounts of its people, by the names of their keys. */
  readonly accounts: Readonly<Record<string, string>>;
}

export interface DevnetPlan {
  readonly directory: string;
  readonly validators: number | undefined;
  readonly portBase: number | undefined;
}

const FILE = "devnet.json";
const VALIDATORS_STANDARD = 4;
const PORT_BASE_STANDARD = 7_700;
const PORTS_APART = 10;

export const CURRENCY = "EUR";
/** Who plays the story, and with which roles. */
const PEOPLE = {
  registrar: ["registrar"],
  bureau: ["standards"],
  certifier: ["certifier"],
  auditor: ["auditor"],
  bank: ["issuer"],
  attestor: ["attestor"],
  sealer: ["sealIssuer"],
  arbiter: ["arbiter"],
  backup: ["arbiter"],
  fund: [],
  ada: ["designer"],
  ben: ["designer"],
  otto: ["maker"],
  mia: ["maker"],
  max: ["maker"],
  moe: ["maker"],
  sue: ["supplier"],
  ivo: [],
  alice: [],
  bob: [],
  carol: [],
  dave: [],
} as const;
export type Person = keyof typeof PEOPLE;

export function nodeHome({ directory }: Pick<Devnet, "directory">, at: number): string {
  return join(directory, `node-${at}`);
}

/** Compiled once for all nodes and starts: half of what a start costs. */
export function devnetEnv(io: Pick<Io, "env">, directory: string): Record<string, string> {
  return { NODE_COMPILE_CACHE: join(directory, "compiled"), ...nodeEnv(io) };
}

export function apiUrl({ portBase }: Pick<Devnet, "portBase">, at: number): string {
  return `http://127.0.0.1:${portBase + PORTS_APART * at + 2}`;
}

export function metricsUrl({ portBase }: Pick<Devnet, "portBase">, at: number): string {
  return `http://127.0.0.1:${portBase + PORTS_APART * at + 3}/metrics`;
}

/** The network of this folder; made where there is none yet. */
export async function openDevnet(io: Io, plan: DevnetPlan): Promise<Devnet> {
  if (existsSync(join(plan.directory, FILE))) return known(plan);
  if (existsSync(plan.directory) && existsSync(join(plan.directory, "nodes.new"))) {
    throw usage(
      `${plan.directory} holds a network that was never whole`,
      "take the folder away, or name another with --home",
    );
  }
  return await make(io, plan);
}

function known({ directory, validators, portBase }: DevnetPlan): Devnet {
  const found: unknown = JSON.parse(readFileSync(join(directory, FILE), "utf8"));
  if (!isDevnet(found))
    throw usage(`${join(directory, FILE)} is damaged`, "take the folder away, or name another with --home");
  const isOther = (said: number | undefined, is: number) => said !== undefined && said !== is;
  if (isOther(validators, found.validators) || isOther(portBase, found.portBase)) {
    const is = `${found.validators} validators from port ${found.portBase} on`;
    throw usage(
      `the network in ${directory} has ${is}`,
      "leave the flags out, or name another folder with --home",
    );
  }
  return { ...found, directory };
}

function isDevnet(value: unknown): value is Devnet {
  if (typeof value !== "object" || value === null) return false;
  const has = "chainId" in value && "portBase" in value && "validators" in value && "accounts" in value;
  return has && typeof value.portBase === "number" && typeof value.validators === "number";
}

async function make(
  io: Io,
  { directory, validators = VALIDATORS_STANDARD, portBase = PORT_BASE_STANDARD }: DevnetPlan,
) {
  const marker = join(directory, "nodes.new");
  for (const name of ["keys", "validators", "logs"])
    mkdirSync(join(directory, name), { recursive: true, mode: 0o700 });
  writeFileSync(marker, "");
  const people = Object.entries(PEOPLE).map(([name, roles]) => ({ name, roles, secret: newKey() }));
  const nodes = Array.from({ length: validators }, (_, at) => ({
    name: `operator-${at}`,
    roles: [],
    secret: newKey(),
    validator: newKey(),
  }));
  for (const { name, secret } of [...people, ...nodes])
    await writePlain(join(directory, "keys", name), secret);
  for (const [at, { validator }] of nodes.entries())
    await writePlain(join(directory, "validators", `${at}`), validator);

  const all = [...people, ...nodes].map(({ name, roles, secret }) => ({
    name,
    roles,
    signer: signerOf(secret),
  }));
  const signerNamed = (name: string) => {
    const found = all.find((it) => it.name === name);
    if (found === undefined) throw new Error(`nobody is called ${name}`);
    return found.signer;
  };
  const genesis = buildGenesis({
    name: "devnet",
    time: Nanos.of(BigInt(Date.now()) * 1_000_000n),
    participants: all,
    validators: nodes.map(({ name, validator }) => ({
      signer: signerOf(validator),
      participant: signerNamed(name),
    })),
    currencies: [
      { code: CURRENCY, decimals: 2, issuer: signerNamed("bank"), attestor: signerNamed("attestor") },
    ],
    fund: signerNamed("fund"),
    arbiters: [signerNamed("arbiter"), signerNamed("backup")],
  });
  writeFileSync(join(directory, "genesis.json"), `${JSON.stringify(genesis.json)}\n`);
  const keys = nodes.map(({ validator }) => bytesToHex(signerOf(validator).publicKey));
  for (const at of nodes.keys()) initNode(io, { directory, portBase, keys, at });

  const accounts = Object.fromEntries(
    all.map(({ name, signer }) => [name, idToText("acct", genesis.idOf(signer))]),
  );
  const devnet = { chainId: genesis.chainId, portBase, validators, accounts };
  writeFileSync(marker, `${JSON.stringify(devnet, undefined, 2)}\n`);
  // What is half made is told from what is whole by this name.
  renameSync(marker, join(directory, FILE));
  return { ...devnet, directory };
}

function writePlain(path: string, secret: SecretKey): Promise<void> {
  return writeKeyFile(`${path}.json`, secret, undefined);
}

interface NodePlan {
  readonly directory: string;
  readonly portBase: number;
  readonly keys: readonly string[];
  readonly at: number;
}

function initNode(io: Io, { directory, portBase, keys, at }: NodePlan): void {
  const peers = keys.flatMap((key, i) => {
    const port = portBase + PORTS_APART * i + 1;
    return i === at ? [] : ["--peer", `${key}@/ip4/127.0.0.1/tcp/${port}`];
  });
  const args = [
    "init",
    ...["--home", nodeHome({ directory }, at)],
    ...["--genesis", join(directory, "genesis.json")],
    ...["--validator-key", join(directory, "validators", `${at}.json`)],
    ...["--port-base", `${portBase + PORTS_APART * at}`],
    ...peers,
  ];
  const { status, stderr, error } = spawnSync(process.execPath, [io.nodeProgram, ...args], {
    env: devnetEnv(io, directory),
    encoding: "utf8",
  });
  if (status === 0) return;
  const why = error?.message ?? stderr.trim();
  throw new CliError(
    "DEVNET_INIT",
    EXIT.network,
    `node ${at} can't be made: ${why}`,
    `take ${directory} away, and try again`,
  );
}
