/** The `opc-ua` input against real OPC UA servers, without a ledger. */
import { X509Certificate } from "node:crypto";
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { ConfigSection } from "@touchmark/client";
import { idToText, MILLISECOND, toId } from "@touchmark/core";
import { DataType, MessageSecurityMode, type ServerSession, StatusCodes, VariantArrayType } from "node-opcua";
import { afterAll, afterEach, beforeAll, describe, expect, test, vi } from "vitest";
import { hasOutsideData, outsideData } from "../../../../test/support/outside-data.ts";
import { claimPorts } from "../../../../test/support/ports.ts";
import { ownIdentity } from "../../src/inputs/opc-ua/identity.ts";
import { configureOpcUa } from "../../src/inputs/opc-ua/input.ts";
import type { Batch, InputContext, Item } from "../../src/machine-data/input.ts";
import { MILL_USER, type Mill, startMill } from "./mill-server.ts";

const DATA = outsideData("machine-data/opcua");
const NODE_SETS = ["opc.ua.isa95-jobcontrol.nodeset2.xml", "Opc.Ua.Machinery.Jobs.Nodeset2.xml"];
const hasNodeSets = hasOutsideData(DATA, "OPC UA job orders");
const HISTORY_VALUES = 2_500;
const SILENT_LOG = { info: () => undefined, warn: () => undefined };
const WAIT = { timeout: 120_000 };

const directory = mkdtempSync(join(tmpdir(), "touchmark-opc-ua-"));
let port: number;
let mill: Mill;
let lastSession: ServerSession | undefined;
const started = new Set<Reader>();

/** Runs the input, and keeps what it commits. */
class Reader {
  readonly items: Item[] = [];
  private readonly settings: Readonly<Record<string, unknown>>;
  private position: string | undefined;
  private commits = 0;
  private stopping = new AbortController();
  private ended: Promise<void> | undefined;

  constructor(settings: Readonly<Record<string, unknown>>) {
    this.settings = settings;
  }

  async run(): Promise<void> {
    const defaults = {
      url: `opc.tcp://127.0.0.1:${port}`,
      "server-certificate": "mill/server.pem",
      username: MILL_USER.name,
      "password-file": "password.txt",
      "sampling-interval": "0s",
    };
    const text = JSON.stringify({ ...defaults, ...this.settings });
    const input = await configureOpcUa(ConfigSection.parse(join(directory, "gateway.yaml"), text, ""));
    this.stopping = new AbortController();
    const context: InputContext = {
      position: this.position,
      commit: (batch) => this.commit(batch),
      directory,
      signal: this.stopping.signal,
      log: SILENT_LOG,
      get ledger(): never {
        throw new Error("the input must not use the ledger");
      },
    };
    await input.run(context);
  }

  async start(): Promise<this> {
    const before = this.commits;
    started.add(this);
    this.ended = this.run();
    await Promise.race([this.ended, vi.waitUntil(() => this.commits > before, WAIT)]);
    return this;
  }

  async stop(): Promise<void> {
    started.delete(this);
    this.stopping.abort();
    await this.ended;
  }

  values(name: string): readonly unknown[] {
    return this.items.flatMap((it) => (it.kind === "observation" && it.name === name ? [it.value] : []));
  }

  gaps(): readonly string[] {
    return this.items.flatMap((it) => (it.kind === "gap" ? [it.reason] : []));
  }

  async waitForValue(name: string, value: unknown): Promise<void> {
    await vi.waitUntil(() => this.values(name).at(-1) === value, WAIT);
  }

  private commit({ items, position }: Batch): Promise<void> {
    this.items.push(...items);
    this.position = position ?? this.position;
    this.commits++;
    return Promise.resolve();
  }
}

function node(name: string): string {
  return `nsu=urn:example:mill;s=${name}`;
}

function range(from: number, to: number): readonly number[] {
  return Array.from({ length: to - from + 1 }, (_, at) => from + at);
}

function addCounter(name: string): (from: number, to: number) => void {
  const set = mill.addVariable(name, "Double", { dataType: DataType.Double, value: 0 });
  return (from, to) => {
    for (const value of range(from, to)) set({ dataType: DataType.Double, value });
  };
}

const STATE = { nodes: { state: node("State") } };
const ANONYMOUS = { username: undefined, "password-file": undefined };

beforeAll(async () => {
  port = (await claimPorts()) + 1;
  writeFileSync(join(directory, "password.txt"), `${MILL_USER.password}\n`);
  writeFileSync(join(directory, "wrong-password.txt"), "guess");
  const nodeSets = hasNodeSets ? NODE_SETS.map((it) => join(DATA, it)) : [];
  mill = await startMill({
    port,
    directory: join(directory, "mill"),
    historyValues: HISTORY_VALUES,
    nodeSets,
  });
  mill.server.on("create_session", (session) => {
    lastSession = session;
  });
});

afterEach(async () => {
  for (const reader of started) await reader.stop();
});

afterAll(async () => {
  await mill?.stop();
  rmSync(directory, { recursive: true, force: true });
});

test("a server with another certificate gets no session, and a server must trust the gateway", async () => {
  const other = await startMill({
    port: port + 1,
    directory: join(directory, "other"),
    trustsEveryClient: false,
  });
  try {
    const impostor = new Reader({ ...STATE, "server-certificate": "other/server.pem" });
    await expect(impostor.run()).rejects.toMatchObject({
      advice: expect.stringContaining("server-certificate"),
    });
    expect(mill.server.currentSessionCount).toBe(0);
    const url = `opc.tcp://127.0.0.1:${port + 1}`;
    const reader = new Reader({ ...STATE, url, "server-certificate": "other/server.pem" });
    await expect(reader.run()).rejects.toMatchObject({
      advice: expect.stringContaining("trusts the gateway"),
    });
    // Moving the file would depend on the server's file watcher, which can miss the change.
    const rejected = join(directory, "other/pki/rejected");
    for (const name of readdirSync(rejected)) {
      const { raw } = new X509Certificate(readFileSync(join(rejected, name)));
      await other.server.serverCertificateManager.trustCertificate(raw);
    }
    await reader.start();
    await reader.stop();
    expect(reader.values("state")).toEqual(["NotExecuting"]);
  } finally {
    await other.stop();
  }
});

test.each([
  ["none", MessageSecurityMode.None],
  ["sign", MessageSecurityMode.Sign],
])("security %s is used only if it is configured, and never with a password", async (security, weakMode) => {
  const weak = await startMill({ port: port + 2, directory: join(directory, "weak"), weakMode });
  try {
    const settings = {
      ...STATE,
      url: `opc.tcp://127.0.0.1:${port + 2}`,
      "server-certificate": "weak/server.pem",
    };
    await expect(new Reader({ ...settings, ...ANONYMOUS }).run()).rejects.toThrow("cannot connect");
    await expect(new Reader({ ...settings, security }).run()).rejects.toThrow("only over an encrypted");
    const reader = await new Reader({ ...settings, ...ANONYMOUS, security }).start();
    await reader.stop();
    expect(reader.values("state")).toEqual(["NotExecuting"]);
  } finally {
    await weak.stop();
  }
});

test("the gateway presents a configured certificate instead of its own", async () => {
  const issued = join(directory, "issued");
  mkdirSync(issued);
  const { certificate } = await ownIdentity(issued, SILENT_LOG);
  await new Reader({
    ...STATE,
    certificate: "issued/certificate.pem",
    "private-key-file": "issued/private-key.pem",
  }).start();
  expect(lastSession?.channel?.clientCertificate).toEqual(certificate.raw);
});

test("booleans and times are read, and a value with a Bad status is UNAVAILABLE", async () => {
  mill.addVariable("Door", "Boolean", { dataType: DataType.Boolean, value: true });
  mill.addVariable("Due", "DateTime", {
    dataType: DataType.DateTime,
    value: new Date("2027-01-31T12:00:00Z"),
  });
  const setLoad = mill.addVariable("Load", "Double", { dataType: DataType.Double, value: 5 });
  const reader = await new Reader({
    nodes: { door: node("Door"), due: node("Due"), load: node("Load") },
  }).start();
  expect(reader.items).toMatchObject([{ value: true }, { value: "2027-01-31T12:00:00.000Z" }, { value: 5 }]);
  setLoad({ dataType: DataType.Double, value: 6 }, StatusCodes.BadSensorFailure);
  await reader.waitForValue("load", "UNAVAILABLE");
});

test.each([
  [{ "server-certificate": undefined }, "server-certificate: this key is required"],
  [{ "server-certificate": "password.txt" }, "server-certificate: the file has the wrong format"],
  [{ "password-file": "wrong-password.txt" }, "BadUserAccessDenied"],
  [{ url: "http://mill" }, "expected a URL such as opc.tcp"],
  [{ nodes: { state: "State" } }, "expected a node id"],
  [{ nodes: { state: node("Missing") } }, "BadNodeIdUnknown"],
  [{ nodes: { state: "nsu=urn:other;s=State" } }, "does not have the namespace"],
])("the setting %j is rejected", async (settings, message) => {
  await expect(new Reader({ ...STATE, ...settings }).run()).rejects.toThrow(message);
});

test.each(["Basic256Sha256", "Aes128_Sha256_RsaOaep", "Aes256_Sha256_RsaPss"])(
  "with %s, a value has its source timestamp",
  async (policy) => {
    const reader = await new Reader({
      nodes: { program: node("Program") },
      "security-policy": policy,
    }).start();
    const time = BigInt(mill.set("Program", policy).getTime()) * MILLISECOND;
    await reader.waitForValue("program", policy);
    expect(reader.items.at(-1)).toEqual({ kind: "observation", name: "program", value: policy, time });
  },
);

test("64-bit integers and localized text are read, and an array is reported as malformed", async () => {
  const { Scalar, Array: List } = VariantArrayType;
  mill.addVariable("Long", "Int64", { dataType: DataType.Int64, arrayType: Scalar, value: [1, 5] });
  mill.addVariable("Text", "LocalizedText", {
    dataType: DataType.LocalizedText,
    value: { text: "Executing" },
  });
  mill.addVariable("List", "Double", { dataType: DataType.Double, arrayType: List, value: [1, 2] });
  const reader = await new Reader({
    nodes: { long: node("Long"), text: node("Text"), list: node("List") },
  }).start();
  expect(reader.items).toMatchObject([{ value: 2 ** 32 + 5 }, { value: "Executing" }, { kind: "malformed" }]);
});

test("values from an outage and from an overflow of the server's queue are each read once", async () => {
  const [countA, countB] = [addCounter("A"), addCounter("B")];
  const reader = await new Reader({ nodes: { a: node("A"), b: node("B") } }).start();
  await reader.stop();
  for (const value of range(1, 1_100)) for (const count of [countA, countB]) count(value, value);
  await reader.start();
  await reader.waitForValue("b", 1_100);
  const times = reader.items.map((it) => ("time" in it ? it.time : 0n));
  expect(times).toEqual(times.toSorted((a, b) => Number(a - b)));
  // The server's queue holds 1,000 values.
  const subscriptions = lastSession?.publishEngine.subscriptions ?? [];
  expect(subscriptions).toHaveLength(1);
  for (const it of subscriptions) it.setPublishingMode(false);
  countA(1_101, 2_300);
  for (const it of subscriptions) it.setPublishingMode(true);
  await reader.waitForValue("a", 2_300);
  expect(reader.values("a")).toEqual(range(0, 2_300));
  expect(reader.values("b")).toEqual(range(0, 1_100));
  expect(reader.gaps()).toEqual([]);
});

test("a state that is shorter than the sampling interval is read from the history", async () => {
  const set = mill.addVariable("Mode", "String", { dataType: DataType.String, value: "a" });
  const reader = await new Reader({ nodes: { mode: node("Mode") }, "sampling-interval": "1s" }).start();
  for (const value of "bcde") set({ dataType: DataType.String, value });
  await reader.waitForValue("mode", "e");
  expect(reader.values("mode")).toEqual([..."abcde"]);
});

test("a variable without history, or with too little, has a gap only if it changed", async () => {
  const count = addCounter("C");
  const reader = await new Reader({ nodes: { c: node("C"), feed: node("FeedOverride") } }).start();
  await reader.stop();
  await reader.start();
  await reader.stop();
  expect(reader.items).toHaveLength(2);
  count(1, HISTORY_VALUES + 10);
  mill.set("FeedOverride", 80);
  await reader.start();
  await reader.waitForValue("feed", 80);
  expect(reader.values("c")).toEqual([0, ...range(11, HISTORY_VALUES + 10)]);
  expect(reader.gaps()).toEqual([
    expect.stringMatching(/^values of c .* does not reach back/),
    expect.stringMatching(/^values of feed .* history cannot be read/),
  ]);
});

describe.skipIf(!hasNodeSets)("the ISA-95 and Machinery Jobs node sets", () => {
  test("job orders become steps, also those that ran during an outage", async () => {
    const { addressSpace } = mill.server.engine;
    const namespace = addressSpace?.getNamespaceIndex("http://opcfoundation.org/UA/ISA95-JOBCONTROL_V2/");
    const type = addressSpace?.findDataType("ISA95JobOrderAndStateDataType", namespace);
    if (!addressSpace || !type) throw new Error("the node set was not loaded");
    const listOf = (states: Readonly<Record<string, number>>) => ({
      dataType: DataType.ExtensionObject,
      arrayType: VariantArrayType.Array,
      value: Object.entries(states).map(([jobOrderID, stateNumber]) =>
        addressSpace.constructExtensionObject(type, { jobOrder: { jobOrderID }, state: [{ stateNumber }] }),
      ),
    });
    const set = mill.addVariable("JobOrderList", type.nodeId, listOf({}));
    const job = toId("job", new Uint8Array(20).fill(7));
    const id = idToText("job", job);
    const [allowedToStart, running, interrupted, ended, aborted] = [2, 3, 4, 5, 6] as const;
    const reader = await new Reader({ "job-order-list": node("JobOrderList") }).start();
    for (const state of [allowedToStart, running, interrupted]) set(listOf({ [id]: state }));
    await vi.waitUntil(() => reader.items.length > 0, WAIT);
    await reader.stop();
    for (const states of [
      { [id]: running },
      { [id]: ended, "WO-2": running },
      { "WO-2": aborted },
      { "WO-3": running },
      {},
    ])
      set(listOf(states));
    await reader.start();
    expect(reader.items).toMatchObject([
      { kind: "step-start", job },
      { kind: "step-end", outcome: "completed" },
      { kind: "step-start", job: undefined, parameters: { "job-order": "WO-2" } },
      { kind: "step-end", outcome: "interrupted" },
      { kind: "step-start", parameters: { "job-order": "WO-3" } },
      { kind: "step-end", outcome: "interrupted" },
    ]);
  });
});
