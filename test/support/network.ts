import { type ChildProcess, spawn, spawnSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type BuiltGenesis, buildGenesis } from "@touchmark/client";
import { readKeyFile, writeKeyFile } from "@touchmark/client/native";
import { isValidatorKey, type ValidatorKey } from "@touchmark/consensus";
import {
  bytesToHex,
  must,
  Nanos,
  SECOND,
  type SecretKey,
  type Signer,
  secretKeyFromSeed,
} from "@touchmark/core";
import { nativeSigner } from "@touchmark/core/native";

/** What the seats of one test don't compile again for each start. */
const COMPILED = join(import.meta.dirname, "../../node_modules/.cache/compiled");
const NODE_MAIN = join(import.meta.dirname, "../../packages/node/src/main.ts");
/** No more than the tests themselves have: how fast a machine is decides nothing. */
const HEALTHY_WITHIN_MS = 240_000;

function keyOf(seed: number): SecretKey {
  return secretKeyFromSeed("ed25519", new Uint8Array(32).fill(seed));
}

export interface Circumstances {
  readonly env?: Readonly<Record<string, string>>;
  /** A program and its arguments, behind which the node's own command stands. */
  readonly by?: readonly string[];
}

/** Of a node's ports, counted from its first, the one for peers. */
const LISTENS_AT = 1;

interface Neighbours {
  readonly peers: readonly number[];
  /** The port at which all are reached, counted the same: another one if somebody stands between them. */
  readonly peersAt?: number;
}

interface Seat {
  readonly home: string;
  readonly key: SecretKey;
  readonly portBase: number;
  process: ChildProcess | undefined;
  /** Of its newest start, */
  output: string;
  /** and of all of them. */
  history: string;
}

/** A network of validators as real processes, with homes in a folder of their own. */
export class Network {
  readonly directory = mkdtempSync(join(tmpdir(), "touchmark-"));
  readonly genesis: BuiltGenesis;
  /** Those who pay one another, each with a key of its own; the first is the issuer. */
  readonly parties: readonly Signer[];
  /** Says what stands behind the currency. */
  readonly attestor: Signer;
  /** Those who stand behind the validators, and one more who could. */
  readonly registrars: readonly Signer[];
  private readonly seats: Seat[];
  private readonly env = { NODE_COMPILE_CACHE: COMPILED, ...process.env };

  constructor(validators: number, parties: number, portBase: number) {
    const signers = Array.from({ length: parties }, (_, i) => nativeSigner(keyOf(100 + i)));
    this.parties = signers;
    const keys = Array.from({ length: validators }, (_, i) => keyOf(i + 1));
    const stands = Array.from({ length: validators + 1 }, (_, i) => nativeSigner(keyOf(50 + i)));
    this.registrars = stands;
    const [issuer, attestor] = [must(signers[0], "issuer"), nativeSigner(keyOf(99))];
    const fund = nativeSigner(keyOf(98));
    this.attestor = attestor;
    this.genesis = buildGenesis({
      name: "four-nodes",
      time: Nanos.of(BigInt(Date.now()) * 1_000_000n - SECOND),
      participants: [
        ...stands.map((signer, i) => ({ signer, name: `Registrar ${i}`, roles: ["registrar" as const] })),
        { signer: attestor, name: "Attestor", roles: ["attestor" as const] },
        { signer: fund, name: "Fund", roles: [] },
        ...signers.map((signer, i) => ({
          signer,
          name: `Party ${i}`,
          roles: i === 0 ? (["issuer"] as const) : [],
        })),
      ],
      validators: keys.map((key, i) => ({ signer: nativeSigner(key), participant: must(stands[i], "seat") })),
      currencies: [{ code: "EUR", decimals: 2, issuer, attestor }],
      fund,
    });
    writeFileSync(join(this.directory, "genesis.json"), JSON.stringify(this.genesis.json));
    this.seats = keys.map((key, i) => ({
      home: join(this.directory, `node-${i}`),
      key,
      portBase: portBase + 10 * i,
      process: undefined,
      output: "",
      history: "",
    }));
  }

  async init(peersAt = LISTENS_AT): Promise<void> {
    for (const [i, seat] of this.seats.entries()) {
      const peers = this.seats.filter((it) => it !== seat).map((it) => this.seats.indexOf(it));
      await this.initAgain(i, { peers, peersAt });
    }
  }

  signerOf(i: number): Signer {
    return nativeSigner(must(this.seats[i], "seat").key);
  }

  get validatorKeys(): readonly ValidatorKey[] {
    return this.seats.map(({ key }) => nativeSigner(key).publicKey).filter(isValidatorKey);
  }

  /** Makes the home anew, with the key that the seat had from the beginning. */
  async initAgain(i: number, { peers, peersAt = LISTENS_AT }: Neighbours): Promise<void> {
    const seat = must(this.seats[i], "seat");
    const keyFile = join(this.directory, `key-${i}.json`);
    rmSync(keyFile, { force: true });
    await writeKeyFile(keyFile, seat.key, undefined);
    this.command(i, "init", ...this.homeFlags(seat, { peers, peersAt }), "--validator-key", keyFile);
  }

  /** One more node, with a key of its own that has no seat; its configuration names these peers alone. */
  add(peers: readonly number[], ...flags: readonly string[]): number {
    const i = this.seats.length;
    this.addHome(join(this.directory, `node-${i}`));
    const seat = must(this.seats[i], "seat");
    this.command(i, "init", ...this.homeFlags(seat, { peers }), "--insecure-plain-keys", ...flags);
    return i;
  }

  /** A home that was made otherwise, on ports of its own: start it with `--port-base`. */
  addHome(home: string): number {
    const i = this.seats.length;
    const portBase = this.portOf(0) + 10 * i;
    this.seats.push({ home, key: keyOf(i + 1), portBase, process: undefined, output: "", history: "" });
    return i;
  }

  /** The key that the node has now, which may be another one than at first. */
  presentSignerOf(i: number): Promise<Signer> {
    const path = join(this.homeOf(i), "config", "validator_key.json");
    return readKeyFile(path, () => Promise.reject(new Error("a plain key"))).then(nativeSigner);
  }

  /** A command of the node's program that ends by itself; gives what it prints. */
  command(i: number, verb: string, ...flags: readonly string[]): string {
    const args = [NODE_MAIN, verb, "--home", this.homeOf(i), ...flags];
    const { status, stdout, stderr } = spawnSync(process.execPath, args, { encoding: "utf8", env: this.env });
    if (status !== 0) throw new Error(`${verb}: ${stderr}`);
    return stdout;
  }

  private homeFlags({ portBase }: Seat, { peers, peersAt = LISTENS_AT }: Neighbours): readonly string[] {
    const reachedAt = (base: number) => `/ip4/127.0.0.1/tcp/${base + peersAt}`;
    const listed = peers.flatMap((i) => {
      const { key, portBase: port } = must(this.seats[i], "seat");
      return ["--peer", `${bytesToHex(nativeSigner(key).publicKey)}@${reachedAt(port)}`];
    });
    const said = peersAt === LISTENS_AT ? [] : ["--p2p-announce", reachedAt(portBase)];
    const genesis = join(this.directory, "genesis.json");
    return ["--genesis", genesis, "--port-base", String(portBase), ...listed, ...said];
  }

  /** What the node's program says to a command that ends by itself; fails where it doesn't end well. */
  run(...args: readonly string[]): Promise<string> {
    const child = spawn(process.execPath, [NODE_MAIN, ...args], { stdio: "pipe", env: this.env });
    let [out, err] = ["", ""];
    child.stdout.on("data", (chunk: Buffer) => {
      out += chunk.toString("utf8");
    });
    child.stderr.on("data", (chunk: Buffer) => {
      err += chunk.toString("utf8");
    });
    return new Promise((resolve, reject) => {
      child.once("close", (code) =>
        code === 0 ? resolve(out) : reject(new Error(`${args[0]}: ${out}${err}`)),
      );
    });
  }

  homeOf(i: number): string {
    return must(this.seats[i], "seat").home;
  }

  /** Runs until it ends by itself, and gives its exit code. */
  ends(i: number, ...flags: readonly string[]): Promise<number | null> {
    this.start(i, ...flags);
    return this.ended(i);
  }

  /** The exit code of one that was started. */
  ended(i: number): Promise<number | null> {
    const child = must(must(this.seats[i], "seat").process, "a process");
    if (child.exitCode !== null) return Promise.resolve(child.exitCode);
    return new Promise((resolve) => child.once("exit", (code) => resolve(code)));
  }

  signal(i: number, signal: NodeJS.Signals): void {
    must(this.seats[i], "seat").process?.kill(signal);
  }

  start(i: number, ...flags: readonly string[]): void {
    this.startIn(i, {}, ...flags);
  }

  /** In an environment of its own, or started by another program. */
  startIn(i: number, { env = {}, by = [] }: Circumstances, ...flags: readonly string[]): void {
    const seat = must(this.seats[i], "seat");
    seat.output = "";
    const [program = "", ...args] = [
      ...by,
      process.execPath,
      NODE_MAIN,
      "start",
      "--home",
      seat.home,
      ...flags,
    ];
    const child = spawn(program, args, { stdio: "pipe", env: { ...this.env, ...env } });
    seat.process = child;
    const note = (chunk: Buffer): void => {
      const said = chunk.toString("utf8");
      seat.output += said;
      seat.history += said;
    };
    child.stdout.on("data", note);
    child.stderr.on("data", note);
  }

  urlOf(i: number): string {
    return `http://127.0.0.1:${must(this.seats[i], "seat").portBase + 2}`;
  }

  async metricsOf(i: number): Promise<string> {
    return await (await fetch(`http://127.0.0.1:${this.portOf(i) + 3}/metrics`)).text();
  }

  portOf(i: number): number {
    return must(this.seats[i], "seat").portBase;
  }

  outputOf(i: number): string {
    return must(this.seats[i], "seat").output;
  }

  historyOf(i: number): string {
    return must(this.seats[i], "seat").history;
  }

  /** What it has said that no node may say, whatever is done to it from outside. */
  faultsOf(i: number): readonly string[] {
    return this.historyOf(i)
      .split("\n")
      .filter((line) => /two different batches|halted|"level":"error"/.test(line));
  }

  async healthy(i: number): Promise<void> {
    const until = Date.now() + HEALTHY_WITHIN_MS;
    for (;;) {
      const answer = await fetch(`${this.urlOf(i)}/v1/status`).catch(() => undefined);
      if (answer?.ok === true) return;
      const { process: child, output } = must(this.seats[i], "seat");
      if (child?.exitCode !== null || Date.now() > until)
        throw new Error(`node ${i} isn't healthy: ${output}`);
      await new Promise((resolve) => setTimeout(resolve, 50));
    }
  }

  /** Of the process that runs there. */
  pidOf(i: number): number {
    return must(must(this.seats[i], "seat").process?.pid, "a process");
  }

  /** As a power failure does it to a process. */
  kill(i: number, signal: NodeJS.Signals = "SIGKILL"): Promise<number | null> {
    const seat = must(this.seats[i], "seat");
    const child = seat.process;
    if (child === undefined || child.exitCode !== null || child.signalCode !== null)
      return Promise.resolve(child?.exitCode ?? null);
    const exited = new Promise<number | null>((resolve) => child.once("exit", (code) => resolve(code)));
    child.kill(signal);
    return exited;
  }

  async stop(): Promise<readonly (number | null)[]> {
    const codes = await Promise.all(this.seats.map((_, i) => this.kill(i, "SIGTERM")));
    rmSync(this.directory, { recursive: true, force: true });
    return codes;
  }
}
