import { deepStrictEqual } from "node:assert/strict";
import { type ChildProcess, spawn, spawnSync } from "node:child_process";
import { randomInt } from "node:crypto";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import type { BlockResponse } from "@touchmark/api";
import {
  Api,
  type BuiltGenesis,
  buildGenesis,
  genesisDomains,
  genesisParameter,
  op,
  type PlannedParticipant,
  type SignedTransaction,
  Submitter,
  TransactionBuilder,
} from "@touchmark/client";
import { type EncryptionKeyPair, encryptionKeyPairOf } from "@touchmark/client/files";
import { newLedgerSecret } from "@touchmark/client/keys";
import {
  addEncryptionKey,
  encryptionKeyPathOf,
  readKeyFile,
  sendAdminRequest,
  writeKeyFile,
} from "@touchmark/client/native";
import { isValidatorKey, type ValidatorKey } from "@touchmark/consensus";
import {
  Amount,
  bytesToHex,
  Duration,
  Height,
  HOUR,
  must,
  Nanos,
  SECOND,
  type SecretKey,
  type Signer,
  secretKeyFromSeed,
  toDigest,
  toId,
} from "@touchmark/core";
import { nativeSigner } from "@touchmark/core/native";
import { createHome, parsePeerFlag } from "@touchmark/node";
import { nodeLedger } from "@touchmark/services/ledger/node-ledger";
import { ledgerSecretToText, type Op, STORAGE_LIMIT_MIB_MAX } from "@touchmark/state";
import { currentBundles } from "../../scripts/bundle-cache.ts";
import { claimPorts } from "./ports.ts";
import { textAt } from "./unknown-values.ts";

/** L-55: load tests and benchmarks send far more than the default budget allows. */
export const RAISED_BUDGET = { dailyBudgetMiB: `${STORAGE_LIMIT_MIB_MAX}` };

/** Node's compile cache, which shortens the start of each node process. */
const COMPILE_CACHE = join(import.meta.dirname, "../../node_modules/.cache/compiled");
/** Generous, so that the speed of the host never decides a test. */
const TIMEOUT_MS = 240_000;
export const NODES = 4;
export const PARTIES = 4;
/** Long enough that transactions do not expire on a slow host. The ledger allows at most 240 s. */
const VALID_FOR = Duration.of(200n * SECOND);
const POLL_INTERVAL_MIN_MS = 50;
const POLL_INTERVAL_MAX_MS = 500;
const LOG_TAIL_CHARACTERS = 3_000;
const MINTED = 100_000;

/** Pauses for a tenth of the wait so far. Frequent requests would take CPU time from the nodes on a busy host. */
function pauseBeforePoll(waitedMs: number): Promise<void> {
  return sleep(Math.min(POLL_INTERVAL_MAX_MS, Math.max(POLL_INTERVAL_MIN_MS, waitedMs / 10)));
}

/** The txids in hex of a block, given its first page. */
async function txidsOf(api: Api, { height, transactions, next }: BlockResponse): Promise<readonly string[]> {
  const rest = next === undefined ? [] : await txidsOf(api, await api.block(height, { from: next }));
  return [...transactions.map((it) => bytesToHex(it.txid)), ...rest];
}

type Action = Extract<Op, { readonly kind: "proposal.open" }>["action"];

const PORTS_PER_NODE = 10;
/** The number of nodes that a test can add to the validators. */
const ADDED_NODES_MAX = 16;
const FIRST_REGISTRAR_SEED = 50;

function keyOf(seed: number): SecretKey {
  return secretKeyFromSeed("ed25519", new Uint8Array(32).fill(seed));
}

/** The encryption key that the genesis names for a validator. */
function custodianKeyOf(i: number): EncryptionKeyPair {
  return encryptionKeyPairOf(new Uint8Array(32).fill(200 + i));
}

export interface StartOptions {
  readonly env?: Readonly<Record<string, string>>;
  /** A command and its arguments that the node command is appended to. */
  readonly wrapper?: readonly string[];
  /** A script to run instead of `touchmark-node`. */
  readonly main?: string;
}

/** The offset of the P2P port from a node's port base. */
const P2P_PORT_OFFSET = 1;

function addressAt(port: number): string {
  return `/ip4/127.0.0.1/tcp/${port}`;
}

export interface NetworkOptions extends Pick<StartOptions, "main">, Pick<PeerOptions, "peerPortOffset"> {
  readonly validators?: number;
  readonly parties?: number;
  /** In members mode, each client gets an API key of its node. The default is public. */
  readonly access?: "members";
  /** Checks a starting node at the shortest interval, so that a benchmark can measure its start. */
  readonly isTimed?: boolean;
  /** Flags for every start of a node. */
  readonly flags?: readonly string[];
  /** L-39: a validator joins in seconds instead of minutes. */
  readonly hasFastPeriods?: boolean;
  readonly parameters?: Readonly<Record<string, string>>;
  /** Further participants. Those with the role `arbiter` form the roster. */
  readonly others?: readonly PlannedParticipant[];
}

interface PeerOptions {
  readonly peers: readonly number[];
  /**
   * The port offset at which peers are reached. It differs from the default when a proxy sits between nodes.
   */
  readonly peerPortOffset?: number | undefined;
}

interface NodeProcess {
  readonly home: string;
  readonly key: SecretKey;
  readonly portBase: number;
  process: ChildProcess | undefined;
  /** Resolves to the exit code once all output has been read, which can be later than the exit. */
  closed?: Promise<number | null>;
  apiKey?: string | undefined;
  /** Output since the latest start. */
  output: string;
  /** Output of all starts. */
  history: string;
}

/**
 * A network of validator processes with a minimal genesis, and its clients. The benchmarks use it too, so it does not
 * import Vitest.
 */
export class TestNetwork {
  private static readonly running: TestNetwork[] = [];
  readonly directory = mkdtempSync(join(tmpdir(), "touchmark-"));
  readonly genesis: BuiltGenesis;
  readonly secret = newLedgerSecret();
  readonly genesisFile = join(this.directory, "genesis.json");
  readonly secretFile = join(this.directory, "genesis.secret");
  /** Accounts that pay each other. The first one is the currency issuer. */
  readonly parties: readonly Signer[];
  /** Attests the currency's reserves. */
  readonly attestor: Signer;
  /** The operator of each validator, plus one spare registrar. */
  readonly registrars: readonly Signer[];
  /** The indexes of the validators in the genesis, and their APIs. */
  readonly validators: readonly number[];
  readonly apis: readonly Api[];
  private readonly options: NetworkOptions;
  private readonly builders = new Map<Signer, TransactionBuilder>();
  private readonly nodes: NodeProcess[];
  /** The bundle itself starts faster than `scripts/touchmark-node.ts`, which first checks that it is current. */
  readonly main = join(currentBundles(), "touchmark-node.mjs");
  private readonly env = { NODE_COMPILE_CACHE: COMPILE_CACHE, ...process.env };

  private constructor(validators: number, portBase: number, options: NetworkOptions) {
    const { parties = PARTIES, hasFastPeriods = false, parameters = {}, others = [] } = options;
    this.options = options;
    const signers = Array.from({ length: parties }, (_, i) => nativeSigner(keyOf(100 + i)));
    this.parties = signers;
    const keys = Array.from({ length: validators }, (_, i) => keyOf(i + 1));
    const registrars = Array.from({ length: validators + 1 }, (_, i) =>
      nativeSigner(keyOf(FIRST_REGISTRAR_SEED + i)),
    );
    this.registrars = registrars;
    const [issuer, attestor] = [must(signers[0], "issuer"), nativeSigner(keyOf(99))];
    const fund = nativeSigner(keyOf(98));
    this.attestor = attestor;
    this.genesis = buildGenesis({
      name: "four-nodes",
      domains: genesisDomains("all"),
      secret: this.secret,
      time: Nanos.of(BigInt(Date.now()) * 1_000_000n - SECOND),
      participants: [
        ...registrars.map((signer, i) => ({ signer, name: `Registrar ${i}`, roles: ["registrar" as const] })),
        { signer: attestor, name: "Attestor", roles: ["attestor" as const] },
        { signer: fund, name: "Fund", roles: [] },
        ...signers.map((signer, i) => ({
          signer,
          name: `Party ${i}`,
          roles: i === 0 ? (["issuer"] as const) : [],
        })),
        ...others,
      ],
      arbiters: others.filter((it) => it.roles.includes("arbiter")).map((it) => it.signer),
      validators: keys.map((key, i) => ({
        signer: nativeSigner(key),
        participant: must(registrars[i], "node"),
        encryptionKey: custodianKeyOf(i).publicKey,
      })),
      currencies: [{ code: "EUR", decimals: 2, issuer, attestor }],
      fund,
      parameters: Object.entries({
        publicReads: "1",
        ...(hasFastPeriods && { fastPeriods: "1" }),
        ...parameters,
      }).map(([name, value]) => genesisParameter(name, value, hasFastPeriods)),
    });
    writeFileSync(this.genesisFile, JSON.stringify(this.genesis.json));
    writeFileSync(this.secretFile, ledgerSecretToText(this.secret));
    this.nodes = keys.map((key, i) => ({
      home: join(this.directory, `node-${i}`),
      key,
      portBase: portBase + PORTS_PER_NODE * i,
      process: undefined,
      output: "",
      history: "",
    }));
    this.validators = [...keys.keys()];
    this.apis = this.validators.map((it) => this.api(it));
  }

  /** Initialises the validators' homes without starting them. */
  static async create(options: NetworkOptions = {}): Promise<TestNetwork> {
    const { validators = NODES, peerPortOffset } = options;
    const portBase = await claimPorts(PORTS_PER_NODE * (validators + ADDED_NODES_MAX));
    const network = new TestNetwork(validators, portBase, options);
    TestNetwork.running.push(network);
    for (const i of network.validators)
      await network.initNode(i, { peers: network.validators.filter((it) => it !== i), peerPortOffset });
    return network;
  }

  /** Stops every network that this process has created. */
  static async stopAll(): Promise<void> {
    for (const network of TestNetwork.running.splice(0)) await network.stop();
  }

  signerOf(i: number): Signer {
    return nativeSigner(must(this.nodes[i], "node").key);
  }

  operatorKeyOf(validator: number): SecretKey {
    return keyOf(FIRST_REGISTRAR_SEED + validator);
  }

  get validatorKeys(): readonly ValidatorKey[] {
    return this.nodes.map(({ key }) => nativeSigner(key).publicKey).filter(isValidatorKey);
  }

  /** Initialises a node's home with its original validator key, without starting a process. */
  async initNode(i: number, { peers, peerPortOffset = P2P_PORT_OFFSET }: PeerOptions): Promise<void> {
    const node = must(this.nodes[i], "node");
    const keyFile = join(this.directory, `key-${i}.json`);
    rmSync(keyFile, { force: true });
    await writeKeyFile(keyFile, node.key, undefined);
    rmSync(encryptionKeyPathOf(keyFile), { force: true });
    await addEncryptionKey(encryptionKeyPathOf(keyFile), custodianKeyOf(i));
    const announce = { "p2p.announce": addressAt(node.portBase + peerPortOffset) };
    await createHome(nodeLedger, {
      home: node.home,
      genesisFile: this.genesisFile,
      secretFile: this.secretFile,
      validatorKeyFile: keyFile,
      passphrase: undefined,
      settings: {
        "port-base": `${node.portBase}`,
        "api.access": this.options.access ?? "public",
        ...(peerPortOffset !== P2P_PORT_OFFSET && announce),
      },
      peers: peers.map((it) => parsePeerFlag(this.peerFlagOf(it, peerPortOffset))),
    });
  }

  /** Adds a follower with a new key and the given peers. Returns its index. */
  add(peers: readonly number[], ...flags: readonly string[]): number {
    const i = this.addHome();
    const files = ["--genesis", this.genesisFile, "--ledger-secret", this.secretFile];
    const settings = ["--port-base", `${this.portOf(i)}`, "--api-access", "public"];
    const listed = peers.flatMap((it) => ["--peer", this.peerFlagOf(it)]);
    this.command(i, "init", ...files, ...settings, ...listed, "--insecure-plain-keys", ...flags);
    return i;
  }

  /** Registers a home directory and assigns it ports. Create it with `initNode`, or start it with `--port-base`. */
  addHome(home = join(this.directory, `node-${this.nodes.length}`)): number {
    const i = this.nodes.length;
    const portBase = this.portOf(0) + PORTS_PER_NODE * i;
    this.nodes.push({ home, key: keyOf(i + 1), portBase, process: undefined, output: "", history: "" });
    return i;
  }

  /** The key currently in the node's home, which may differ from its original key. */
  currentSignerOf(i: number): Promise<Signer> {
    const path = join(this.homeOf(i), "config", "validator_key.json");
    return readKeyFile(path, () => Promise.reject(new Error("expected an unencrypted key file"))).then(
      nativeSigner,
    );
  }

  /** Runs a `touchmark-node` command for one node and returns its output. */
  command(i: number, verb: string, ...flags: readonly string[]): string {
    const args = [this.main, verb, "--home", this.homeOf(i), ...flags];
    const { status, stdout, stderr } = spawnSync(process.execPath, args, { encoding: "utf8", env: this.env });
    if (status !== 0) throw new Error(`${verb}: ${stderr}`);
    return stdout;
  }

  private peerFlagOf(i: number, portOffset = P2P_PORT_OFFSET): string {
    return `${bytesToHex(this.signerOf(i).publicKey)}@${addressAt(this.portOf(i) + portOffset)}`;
  }

  p2pAddressOf(i: number): string {
    return addressAt(this.portOf(i) + P2P_PORT_OFFSET);
  }

  /**
   * Runs a `touchmark-node` command asynchronously and returns its output. Rejects on a non-zero exit code.
   */
  run(...args: readonly string[]): Promise<string> {
    const child = spawn(process.execPath, [this.main, ...args], { stdio: "pipe", env: this.env });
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
    return must(this.nodes[i], "node").home;
  }

  /** Starts a node that is expected to exit, and returns its exit code. */
  runUntilExit(i: number, ...flags: readonly string[]): Promise<number | null> {
    this.start(i, ...flags);
    return this.exitCodeOf(i);
  }

  /** Waits for a started node to exit and returns its exit code. */
  exitCodeOf(i: number): Promise<number | null> {
    return must(this.nodes[i]?.closed, "a process");
  }

  signal(i: number, signal: NodeJS.Signals): void {
    must(this.nodes[i], "node").process?.kill(signal);
  }

  start(i: number, ...flags: readonly string[]): void {
    this.startWith(i, {}, ...flags);
  }

  /** Starts a node with extra environment variables or a wrapper command. */
  startWith(
    i: number,
    { env = {}, wrapper = [], main = this.options.main ?? this.main }: StartOptions,
    ...flags: readonly string[]
  ): void {
    const node = must(this.nodes[i], "node");
    node.output = "";
    const [program = "", ...args] = [
      ...wrapper,
      process.execPath,
      main,
      "start",
      ...(process.platform === "darwin" ? ["--unsafe-storage"] : []),
      "--home",
      node.home,
      ...(this.options.flags ?? []),
      ...flags,
    ];
    const child = spawn(program, args, { stdio: "pipe", env: { ...this.env, ...env } });
    node.process = child;
    node.closed = new Promise((resolve) => child.once("close", resolve));
    const record = (chunk: Buffer): void => {
      const text = chunk.toString("utf8");
      node.output += text;
      node.history += text;
    };
    child.stdout.on("data", record);
    child.stderr.on("data", record);
  }

  urlOf(i: number): string {
    return `http://127.0.0.1:${must(this.nodes[i], "node").portBase + 2}`;
  }

  async metricsOf(i: number): Promise<string> {
    // A benchmark can block for longer than the node keeps an idle connection, and would then reuse a closed one.
    const headers = { connection: "close" };
    return await (await fetch(`http://127.0.0.1:${this.portOf(i) + 3}/metrics`, { headers })).text();
  }

  portOf(i: number): number {
    return must(this.nodes[i], "node").portBase;
  }

  outputOf(i: number): string {
    return must(this.nodes[i], "node").output;
  }

  historyOf(i: number): string {
    return must(this.nodes[i], "node").history;
  }

  /** Log lines that indicate a bug, whatever faults the test injects. */
  errorsOf(i: number): readonly string[] {
    return this.historyOf(i)
      .split("\n")
      .filter((line) => /two conflicting batches|halted|"level":"error"/.test(line));
  }

  async healthy(i: number): Promise<void> {
    const startedAt = Date.now();
    for (;;) {
      const response = await fetch(`${this.urlOf(i)}/v1/status`).catch(() => undefined);
      // A channel's node serves its status only after sign-in.
      if (response?.ok === true || response?.status === 401) return;
      const { process: child, output } = must(this.nodes[i], "node");
      if (child?.exitCode !== null || Date.now() - startedAt > TIMEOUT_MS)
        throw new Error(`node ${i} did not become healthy: ${output}`);
      await (this.options.isTimed ? sleep(POLL_INTERVAL_MIN_MS) : pauseBeforePoll(Date.now() - startedAt));
    }
  }

  pidOf(i: number): number {
    return must(must(this.nodes[i], "node").process?.pid, "a process");
  }

  /** Sends a signal and waits for the process to exit. */
  kill(i: number, signal: NodeJS.Signals = "SIGKILL"): Promise<number | null> {
    const child = must(this.nodes[i], "node").process;
    if (child === undefined) return Promise.resolve(null);
    child.kill(signal);
    // A process that a test has paused handles no signal until it continues.
    child.kill("SIGCONT");
    return this.exitCodeOf(i);
  }

  async stop(): Promise<readonly (number | null)[]> {
    const codes = await Promise.all(this.nodes.map((_, i) => this.kill(i, "SIGTERM")));
    rmSync(this.directory, { recursive: true, force: true });
    return codes;
  }

  /** Initialises the home of a node that is not in the genesis, and returns its index. */
  async addNode(peers: readonly number[]): Promise<number> {
    const node = this.addHome();
    await this.initNode(node, { peers });
    return node;
  }

  async startNodes(nodes: readonly number[], ...flags: readonly string[]): Promise<void> {
    for (const node of nodes) this.start(node, ...flags);
    for (const node of nodes) await this.healthy(node);
  }

  api(node: number): Api {
    const credentials = this.options.access && { tokens: () => this.apiKeyOf(node) };
    return new Api({ url: this.urlOf(node), credentials });
  }

  /** Undefined until the node's admin socket is open. */
  private async apiKeyOf(i: number): Promise<string | undefined> {
    const node = must(this.nodes[i], "node");
    const request = { kind: "apiKeyIssue", name: `test-${randomInt(2 ** 32)}` };
    node.apiKey ??= textAt(await sendAdminRequest(node.home, request), "result", "apiKey");
    return node.apiKey;
  }

  /** The node's original key in hex. */
  keyOf(node: number): string {
    return bytesToHex(this.signerOf(node).publicKey);
  }

  async heightOf(node: number): Promise<number> {
    return (await this.api(node).status()).finalHeight;
  }

  /** The sum of the series whose name and labels match. */
  async metric(node: number, series: RegExp): Promise<number> {
    const lines = (await this.metricsOf(node)).split("\n");
    const values = lines.filter((it) => !it.startsWith("#") && series.test(it));
    return values.reduce((sum, it) => sum + Number(it.split(" ").at(-1)), 0);
  }

  /** Submits a payment to one node only, and waits until that node reports it as final. */
  async pay(node: number, payment = this.payment(0, 1, 1)): Promise<void> {
    deepStrictEqual(await this.submit(payment, node), "ok");
  }

  untilLogged(node: number, text: string): Promise<void> {
    return this.until(`node ${node} to log "${text}"`, () => this.outputOf(node).includes(text));
  }

  /** Waits until the nodes have the current block of node 0, and checks that they have its state root. */
  async expectAtHead(nodes: readonly number[]): Promise<void> {
    const { finalHeight } = await this.api(0).status();
    const { stateRoot } = await this.api(0).block(finalHeight);
    for (const node of nodes) {
      const isThere = async () => (await this.heightOf(node)) >= finalHeight;
      await this.until(`node ${node} to reach height ${finalHeight}`, isThere);
      deepStrictEqual((await this.api(node).block(finalHeight)).stateRoot, stateRoot);
    }
  }

  /** Opens a proposal as the first registrar, and passes it with the votes of the given registrars. */
  async enact(action: Action, voters: readonly number[]): Promise<void> {
    const registrar = (i: number) => must(this.registrars[i], "a registrar");
    const closesAt = Nanos.of(BigInt(Date.now()) * 1_000_000n + HOUR);
    const opening = this.sign(registrar(0), op("proposal.open", { action, closesAt }));
    deepStrictEqual(await this.submit(opening, 0), "ok");
    const { events } = await this.api(0).transaction(opening.txid);
    const id = events.find((it) => it.kind === "proposal.opened")?.["proposal"];
    const proposal = toId("prop", must(id instanceof Uint8Array ? id : undefined, "the proposal id"));
    const vote = op("proposal.vote", { proposal, approves: true });
    for (const voter of voters) deepStrictEqual(await this.send(registrar(voter), vote, 0), "ok");
  }

  /** Passes the vote for a follower of the first operator. */
  admitFollower(key: Uint8Array, voters: readonly number[]): Promise<void> {
    return this.enact({ kind: "follower.add", participant: this.operatorOf(0), key }, voters);
  }

  /** The account that operates the validator with this index. */
  operatorOf(validator: number) {
    return this.genesis.idOf(must(this.registrars[validator], "a registrar"));
  }

  private builderOf(signer: Signer): TransactionBuilder {
    const cached = this.builders.get(signer);
    const builder =
      cached ?? new TransactionBuilder({ chainId: this.genesis.chainId, signer, validFor: VALID_FOR });
    this.builders.set(signer, builder);
    return builder;
  }

  party(i: number): Signer {
    return must(this.parties[i], "party");
  }

  async submit(transaction: SignedTransaction, node: number): Promise<string> {
    return await this.submitTo(this.api(node), transaction);
  }

  async submitTo(api: Api, transaction: SignedTransaction): Promise<string> {
    const outcome = await new Submitter({ apis: [api] }).submit(transaction, { timeoutMs: TIMEOUT_MS });
    return outcome.kind;
  }

  sign(signer: Signer, operation: Op): SignedTransaction {
    return this.builderOf(signer).build(operation);
  }

  send(signer: Signer, operation: Op, node: number): Promise<string> {
    return this.submit(this.sign(signer, operation), node);
  }

  /** Submits to the given node first and fails over to the others. */
  async submitWithFailover(transaction: SignedTransaction, first: number): Promise<string> {
    const apis = this.apis.map((_, i) => must(this.apis[(first + i) % this.apis.length], "api"));
    const outcome = await new Submitter({ apis }).submit(transaction, { timeoutMs: TIMEOUT_MS });
    return outcome.kind;
  }

  /** Gives every party a starting balance. */
  async mint(): Promise<void> {
    const until = Nanos.of(BigInt(Date.now()) * 1_000_000n + 3_600n * SECOND);
    const digest = toDigest(new Uint8Array(32).fill(7));
    const amount = Amount.of(MINTED * this.parties.length);
    const attest = op("currency.attest", { currency: "EUR", amount, until, digest });
    deepStrictEqual(await this.submit(this.builderOf(this.attestor).build(attest), 0), "ok");
    const mints = this.parties.map((signer) =>
      op("currency.mint", {
        currency: "EUR",
        to: this.genesis.idOf(signer),
        amount: Amount.of(MINTED),
      }),
    );
    deepStrictEqual(await this.submit(this.builderOf(this.party(0)).build(...mints), 0), "ok");
  }

  payment(from: number, to: number, amount: number): SignedTransaction {
    const account = this.genesis.idOf(this.party(to));
    const pay = op("pay.transfer", { to: account, currency: "EUR", amount: Amount.of(amount) });
    return this.builderOf(this.party(from)).build(pay);
  }

  /** The free balance of each party, as reported by one node. */
  balancesAt(node: number): Promise<readonly number[]> {
    return this.balancesOf(must(this.apis[node], "api"));
  }

  private async balancesOf(api: Api): Promise<readonly number[]> {
    const all = await Promise.all(this.parties.map((signer) => api.balances(this.genesis.idOf(signer))));
    return all.map(({ items }) => items[0]?.balance.free ?? 0);
  }

  /** The pause between checks grows, unless `intervalMs` is given. */
  async until(what: string, condition: () => boolean | Promise<boolean>, intervalMs?: number): Promise<void> {
    const startedAt = Date.now();
    while (!(await Promise.resolve(condition()).catch(() => false))) {
      if (Date.now() - startedAt > TIMEOUT_MS) {
        const logs = this.nodes.map((it, i) => `Node ${i}:\n${it.output.slice(-LOG_TAIL_CHARACTERS)}`);
        throw new Error(`timed out waiting for ${what}\n${logs.join("\n")}`);
      }
      await (intervalMs === undefined ? pauseBeforePoll(Date.now() - startedAt) : sleep(intervalMs));
    }
  }

  /** Checks that all nodes agree on every final block and on all balances. Returns the chain's txids in hex. */
  async expectOneChain(apis: readonly Api[] = this.apis): Promise<readonly string[]> {
    const txids: string[] = [];
    const finalHeights = async () =>
      (await Promise.all(apis.map((it) => it.status()))).map((it) => it.finalHeight);
    await this.until("equal heights", async () => new Set(await finalHeights()).size === 1);
    const height = must((await finalHeights())[0], "height");
    for (let h = 1; h <= height; h++) {
      const blocks = await Promise.all(apis.map((it) => it.block(Height.of(h))));
      const summaries = blocks.map(({ blockHash, stateRoot, transactions }) =>
        [
          bytesToHex(blockHash),
          bytesToHex(stateRoot),
          ...transactions.map((it) => bytesToHex(it.txid)),
        ].join(),
      );
      deepStrictEqual(new Set(summaries).size, 1);
      txids.push(...(await txidsOf(must(apis[0], "api"), must(blocks[0], "a block"))));
    }
    const balances = await Promise.all(apis.map((api) => this.balancesOf(api)));
    for (const it of balances) deepStrictEqual(it, balances[0]);
    deepStrictEqual(
      balances[0]?.reduce((sum, it) => sum + it, 0),
      MINTED * this.parties.length,
    );
    return txids;
  }
}
