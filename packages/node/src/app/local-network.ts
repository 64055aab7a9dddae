import { once } from "node:events";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import {
  addNanos,
  assert,
  bytesToHex,
  MILLISECOND,
  MINUTE,
  must,
  Nanos,
  type SecretKey,
  type Signer,
} from "@touchmark/core";
import { nativeHasher } from "@touchmark/core/native";
import { envelopeSchema, type Named, type ReceiptHeader, signTransaction } from "@touchmark/engine";
import { type BuiltGenesis, buildGenesis, type GenesisPlan, newKey, signerOf } from "@touchmark/light";
import { writeKeyFile } from "@touchmark/light/native";
import { parsePeerFlag } from "../config/config.ts";
import { createHome, openHome } from "../config/home.ts";
import type { NodeLedger } from "../runtime/ledger.ts";
import { EmbeddedNode } from "./embedded-node.ts";

const HOST = "127.0.0.1";
const SETTINGS = { "p2p.host": HOST, "api.access": "public", "threads.verifiers": "1", "log.level": "error" };

export interface LocalPlan extends Omit<GenesisPlan, "time" | "validators" | "secret" | "channel"> {
  /** The number of validators. Each gets a new key, and a new participant that is a registrar. */
  readonly validators: number;
  /** Settings for every node, such as `consensus.protocol`. */
  readonly settings?: Readonly<Record<string, string>>;
}

const now = () => Nanos.of(BigInt(Date.now()) * MILLISECOND);

async function freePort(): Promise<number> {
  const server = createServer().listen(0, HOST);
  await once(server, "listening");
  const address = server.address();
  await once(server.close(), "close");
  assert(typeof address === "object" && address !== null, "a TCP server has a port");
  return address.port;
}

/** A new public chain for experiments. Its validators run in this process, and keep their data until `stop`. */
export class LocalNetwork<Op extends Named> {
  readonly genesis: BuiltGenesis;
  private readonly nodes: EmbeddedNode[] = [];
  private readonly ledger: NodeLedger;
  private readonly directory = mkdtempSync(join(tmpdir(), "touchmark-local-"));

  private constructor(ledger: NodeLedger, genesis: BuiltGenesis) {
    this.ledger = ledger;
    this.genesis = genesis;
  }

  static async start<O extends Named>(ledger: NodeLedger, plan: LocalPlan): Promise<LocalNetwork<O>> {
    const keys = Array.from({ length: plan.validators }, newKey);
    const validators = keys.map((it) => ({ signer: signerOf(it), participant: signerOf(newKey()) }));
    const operators = validators.map(
      (it, at) => ({ signer: it.participant, name: `Operator ${at + 1}`, roles: ["registrar"] }) as const,
    );
    const participants = [...plan.participants, ...operators];
    const network = new LocalNetwork<O>(
      ledger,
      buildGenesis({ ...plan, time: now(), participants, validators }),
    );
    try {
      await network.startNodes(keys, { ...SETTINGS, ...plan.settings });
    } catch (error) {
      await network.stop();
      throw error;
    }
    return network;
  }

  /** A validator, counted from 0. */
  node(index: number): EmbeddedNode {
    return must(this.nodes[index], `validator ${index}`);
  }

  /** Signs one transaction, submits it to validator 0, and resolves to its receipt once it is final. */
  send(signer: Signer, ...ops: readonly Op[]): Promise<ReceiptHeader> {
    const at = now();
    const unsigned = {
      chainId: this.genesis.chainId,
      for: undefined,
      at,
      validUntil: addNanos(at, MINUTE),
      ops,
    };
    const schema = envelopeSchema(this.ledger.registry);
    return this.node(0).submit(signTransaction(schema, nativeHasher, signer, unsigned));
  }

  /** Stops the validators and deletes their data. */
  async stop(): Promise<void> {
    await Promise.all(this.nodes.map((it) => it.stop()));
    rmSync(this.directory, { recursive: true, force: true });
  }

  private async startNodes(
    keys: readonly SecretKey[],
    shared: Readonly<Record<string, string>>,
  ): Promise<void> {
    const { ledger, directory } = this;
    const genesisFile = join(directory, "genesis.json");
    writeFileSync(genesisFile, JSON.stringify(this.genesis.json));
    const members = await Promise.all(keys.map(async (key) => ({ key, port: await freePort() })));
    const addresses = members.map(({ key, port }) =>
      parsePeerFlag(`${bytesToHex(signerOf(key).publicKey)}@/ip4/${HOST}/tcp/${port}`),
    );
    const passphrase = () => Promise.reject(new Error("no key of a local network is encrypted"));
    const starts = members.map(async ({ key, port }, at) => {
      const home = join(directory, `home-${at}`);
      const validatorKeyFile = join(directory, `key-${at}.json`);
      await writeKeyFile(validatorKeyFile, key, undefined);
      const settings = { ...shared, "p2p.port": `${port}` };
      const peers = addresses.toSpliced(at, 1);
      await createHome(ledger, {
        home,
        genesisFile,
        validatorKeyFile,
        passphrase: undefined,
        settings,
        peers,
      });
      const opened = await openHome(ledger, home, { flags: {}, env: {}, passphrase });
      this.nodes.push(await EmbeddedNode.start(ledger, opened));
    });
    // After a failure, `stop` must find every node that did start.
    await Promise.allSettled(starts);
    await Promise.all(starts);
  }
}
