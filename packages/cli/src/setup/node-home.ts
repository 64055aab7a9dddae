/**
 * N-513: creates the node's home in steps that a repeated command resumes. The home is built in `new`, becomes
 * `ready` by one rename, and then moves into place. No two homes that can start ever hold the validator key.
 */
import { existsSync, readdirSync, readFileSync, renameSync, rmSync } from "node:fs";
import { isIP } from "node:net";
import { join } from "node:path";
import { newKey } from "@touchmark/client/keys";
import type { Witnesses } from "@touchmark/client/light";
import {
  encryptionKeyPathOf,
  listenHostOf,
  readEncryptionKeys,
  runNodeCommand,
  writeDurably,
  writeKeyFile,
} from "@touchmark/client/native";
import { bytesToHex, equalBytes } from "@touchmark/core";
import { type LedgerSecret, ledgerSecretToText } from "@touchmark/state";
import { type NetworkFile, networkNameOf, type OperatorRequest } from "@touchmark/tasks/internal/governance";
import { PORTS } from "../session/node-address.ts";
import type { Session } from "../session/session.ts";
import { CliError, EXIT, usageError } from "../terminal/errors.ts";
import { writeJson } from "../terminal/files.ts";
import { objectOf } from "../terminal/output.ts";
import type { OperatorDirectory } from "./operator-directory.ts";
import type { ApiTls } from "./tls.ts";

const KEY_FILE = join("config", "validator_key.json");
const TLS_FILES = { cert: join("config", "tls.crt"), key: join("config", "tls.key") } as const;

export interface HomePlan {
  readonly network: NetworkFile;
  readonly request: OperatorRequest;
  readonly secret: LedgerSecret | undefined;
  readonly tls: ApiTls | undefined;
  readonly witnesses: Witnesses | undefined;
  /** Whether to create a validator key, because the first home is lost. */
  readonly hasNewKey: boolean;
}

export function endpointOf({ address }: OperatorRequest): { host: string; portBase: number } {
  const [, , host = "", , port] = address.split("/");
  return { host, portBase: Number(port) - PORTS.p2p };
}

function settingsOf({ network, request, secret, tls }: HomePlan): readonly string[] {
  const { host, portBase } = endpointOf(request);
  const peers = network.peers.filter((it) => !equalBytes(it.key, request.validatorKey));
  return [
    ...["--port-base", `${portBase}`, "--p2p-host", listenHostOf(host), "--p2p-announce", request.address],
    ...["--recovery-key", bytesToHex(request.recoveryKey)],
    ...(secret === undefined ? ["--api-access", "public"] : []),
    ...(tls === undefined ? [] : ["--api-host", listenHostOf(tls.name), "--api-hosts", tls.name]),
    ...(tls === undefined ? [] : ["--api-tls-cert", TLS_FILES.cert, "--api-tls-key", TLS_FILES.key]),
    ...peers.flatMap(({ key, addresses }) => ["--peer", `${bytesToHex(key)}@${addresses.join(",")}`]),
  ];
}

function apiUrlOf({ request, tls }: HomePlan): string {
  const port = endpointOf(request).portBase + PORTS.api;
  if (tls === undefined) return `http://127.0.0.1:${port}`;
  return `https://${isIP(tls.name) === 6 ? `[${tls.name}]` : tls.name}:${port}`;
}

export class NodeHome {
  private readonly session: Session;
  private readonly directory: OperatorDirectory;
  private readonly staging: string;
  private readonly ready: string;

  constructor(session: Session, directory: OperatorDirectory) {
    this.session = session;
    this.directory = directory;
    this.staging = join(directory.path, "staging");
    this.ready = join(this.staging, "ready");
  }

  /**
   * Creates the node's home, after completing any move that was interrupted. Returns false if a matching home
   * existed already. A home that does not match the plan is replaced, but only if its node has never run.
   */
  async create(plan: HomePlan): Promise<boolean> {
    const wasInterrupted = existsSync(this.ready);
    this.moveIntoPlace();

    if (["config", "data"].some((it) => existsSync(this.at(it)))) {
      const accepted = this.directory.readNetwork();
      if (accepted === undefined || !this.belongsTo(accepted)) {
        throw usageError(`${this.session.root} is the home of another node`, "Use another --home.");
      }
      if (accepted.fingerprint === plan.network.fingerprint && existsSync(this.at(KEY_FILE))) {
        if (plan.tls === undefined || this.hasCertificate(plan.tls)) {
          this.updateWitnesses(plan);
          return wasInterrupted;
        }
        if (this.hasRun()) {
          throw usageError(
            `the node in ${this.session.root} has already run, so this command cannot change its certificate`,
            'See "Expose the API" in docs/guide/monitoring-and-security.md.',
          );
        }
      }
      this.discardUnused(accepted);
    }

    await this.requireValidatorKey(plan);
    this.build(plan);
    this.moveIntoPlace();
    return true;
  }

  private at(name: string): string {
    return join(this.session.root, name);
  }

  private belongsTo({ genesisJson }: NetworkFile): boolean {
    const path = this.at(join("config", "genesis.json"));
    if (!existsSync(path)) return false;
    return (
      readFileSync(path, "utf8").replaceAll(/\s/g, "") === JSON.stringify(genesisJson).replaceAll(/\s/g, "")
    );
  }

  private hasCertificate({ cert }: ApiTls): boolean {
    const path = this.at(TLS_FILES.cert);
    return existsSync(path) && readFileSync(path, "utf8") === cert;
  }

  /** The user may have changed the saved network's nodes since the home was created. */
  private updateWitnesses({ request, witnesses }: HomePlan): void {
    const { networks } = this.session;
    const name = networkNameOf(request);
    const saved = new Map(networks.all).get(name);
    if (saved !== undefined && witnesses !== undefined) networks.put(name, { ...saved, witnesses });
  }

  private hasRun(): boolean {
    return existsSync(this.at("data")) && readdirSync(this.at("data")).length > 0;
  }

  /** If one founder refuses a network file, the others must be able to accept the corrected one. */
  private discardUnused({ chainId }: NetworkFile): void {
    if (this.hasRun()) {
      throw usageError(
        `the node in ${this.session.root} has already run on ${chainId}`,
        "To set up another node, make a new request with another --home.",
      );
    }
    if (existsSync(this.at(KEY_FILE))) renameSync(this.at(KEY_FILE), this.directory.validatorKeyFile);
    rmSync(this.at("data"), { recursive: true, force: true });
    renameSync(this.at("config"), this.staging);
  }

  private async requireValidatorKey({ hasNewKey }: HomePlan): Promise<void> {
    const { validatorKeyFile: path } = this.directory;
    if (existsSync(path)) return;
    if (!hasNewKey) {
      throw usageError(
        "the validator key has already moved into a node's home, such as the service's",
        "If that home is lost, pass --new-key. Then run `touchmark node validator replace`.",
      );
    }
    // N-590: the node opens both keys with one passphrase.
    const passphrase = await this.session.keys.custodianPassphrase(path);
    await readEncryptionKeys(encryptionKeyPathOf(path), () => Promise.resolve(passphrase));
    await writeKeyFile(path, newKey(), passphrase);
  }

  private build(plan: HomePlan): void {
    const { session, directory, staging } = this;
    const { network, secret, tls, witnesses } = plan;
    const home = join(staging, "new");
    const genesisFile = join(directory.path, "genesis.json");
    const secretFile = join(staging, "ledger.secret");

    rmSync(staging, { recursive: true, force: true });
    writeJson(genesisFile, network.genesisJson);
    if (secret !== undefined) writeDurably(secretFile, ledgerSecretToText(secret));

    const failure = runNodeCommand(session.io, [
      ...["init", "--home", home, "--genesis", genesisFile, "--validator-key", directory.validatorKeyFile],
      ...(secret === undefined ? [] : ["--ledger-secret", secretFile]),
      ...["--issue-api-key", directory.apiKeyFile, ...settingsOf(plan)],
    ]);
    rmSync(secretFile, { force: true });
    if (failure !== undefined) {
      const advice = "Fix the problem, and repeat the command.";
      throw new CliError("NODE_INIT", EXIT.network, `cannot create the node's home: ${failure}`, advice);
    }

    if (tls !== undefined) {
      for (const it of ["cert", "key"] as const) writeDurably(join(home, TLS_FILES[it]), tls[it]);
    }

    writeJson(directory.networkFile, network.json);
    const name = networkNameOf(plan.request);
    session.networks.put(name, {
      nodes: [apiUrlOf(plan)],
      genesis: objectOf(network.genesisJson),
      witnesses,
    });
    session.networks.use(name);
    renameSync(home, this.ready);
  }

  private moveIntoPlace(): void {
    const { directory, ready } = this;
    // The original replaces the home's copy, because only the original is known to be on disk.
    if (existsSync(join(ready, "config")) && existsSync(directory.validatorKeyFile)) {
      renameSync(directory.validatorKeyFile, join(ready, KEY_FILE));
    }
    // `config` is last, because it marks a complete home.
    for (const name of ["data", "config"]) {
      if (existsSync(join(ready, name))) renameSync(join(ready, name), this.at(name));
    }
    rmSync(this.staging, { recursive: true, force: true });
  }
}
