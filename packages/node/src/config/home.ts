import { randomBytes } from "node:crypto";
import {
  copyFileSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { homedir } from "node:os";
import { join, resolve } from "node:path";
import { publicKeyOfFile, readKeyFile, writeKeyFile } from "@touchmark/client/native";
import {
  bytesToHex,
  encode,
  fromJson,
  isRejection,
  type SecretKey,
  secretKeyFromSeed,
} from "@touchmark/core";
import { nativeHasher, nativeIsRegistrableKey, nativeVerifier } from "@touchmark/core/native";
import { genesisSchema, initialStateOf } from "@touchmark/state";
import { NodeError } from "../runtime/errors.ts";
import { keyOfSigner } from "../signer/remote-signer.ts";
import { type Config, readConfig } from "./config.ts";
import { type ConfigText, configText } from "./config-text.ts";
import type { SettingName } from "./settings.ts";

/** N-11: where everything of a node stands. */
export interface HomePaths {
  readonly home: string;
  readonly config: string;
  readonly genesis: string;
  readonly validatorKey: string;
  /** The identity in libp2p: losing it costs nothing. */
  readonly nodeKey: string;
  readonly data: string;
  readonly chain: string;
  readonly wal: string;
  /** N-111 */
  readonly operatorLink: string;
  /** S-3: says that this validator has signed; it stands apart from the log, and from the key. */
  readonly signed: string;
  /** N-101: what opens the admin port, while the node runs. */
  readonly admin: string;
  readonly profile: string;
}

export function homePaths(home: string): HomePaths {
  const at = (...parts: readonly string[]): string => join(home, ...parts);
  return {
    home,
    config: at("config", "config.toml"),
    genesis: at("config", "genesis.json"),
    validatorKey: at("config", "validator_key.json"),
    nodeKey: at("config", "node_key.json"),
    data: at("data"),
    chain: at("data", "chain"),
    wal: at("data", "wal"),
    operatorLink: at("data", "operator"),
    signed: at("config", "validator_has_signed.json"),
    admin: at("config", "admin.json"),
    profile: at("data", "loop.cpuprofile"),
  };
}

/** Where a command line keeps the keys of its user. */
const OWN_KEYS = "keys";

/** A flag before the variable before `~/.touchmark`. */
export function homeOf(flag: string | undefined, env: Readonly<Record<string, string | undefined>>): string {
  return resolve(flag ?? env["TOUCHMARK_HOME"] ?? join(homedir(), ".touchmark"));
}

export interface NewHome extends ConfigText {
  readonly home: string;
  readonly genesisFile: string;
  /** Taken as it is; where none is named one is made. */
  readonly validatorKeyFile: string | undefined;
  /** Seals the key that is made; none keeps it plain. */
  readonly passphrase: string | undefined;
}

export interface MadeHome {
  readonly home: string;
  readonly chainId: string;
  /** The validator's key. */
  readonly key: string;
}

/** N-11: makes a home whole or not at all; one that is there is left alone. */
export async function makeHome(plan: NewHome): Promise<MadeHome> {
  const isThere = existsSync(plan.home);
  // People's own keys may have been there before.
  if (isThere && readdirSync(plan.home).some((name) => name !== OWN_KEYS)) {
    throw new NodeError("HOME_EXISTS", { at: plan.home });
  }
  const { chainId } = readGenesis(plan.genesisFile);
  const draft = `${plan.home}.new-${process.pid}`;
  const paths = homePaths(draft);
  try {
    mkdirSync(join(draft, "config"), { recursive: true, mode: 0o700 });
    mkdirSync(paths.data, { mode: 0o700 });
    writeFileSync(paths.config, configText(plan));
    // It must be one that this program reads back.
    readConfig({ path: paths.config, flags: {}, env: {} });
    copyFileSync(plan.genesisFile, paths.genesis);
    await writeKeyFile(paths.nodeKey, secretKeyFromSeed("ed25519", randomBytes(32)), undefined);
    const key = bytesToHex(await placeKey(plan, paths.validatorKey));
    if (isThere) {
      // A home is one once it has its configuration.
      for (const name of ["data", "config"]) renameSync(join(draft, name), join(plan.home, name));
      rmSync(draft, { recursive: true });
    } else {
      renameSync(draft, plan.home);
    }
    return { home: plan.home, chainId, key };
  } catch (error) {
    rmSync(draft, { recursive: true, force: true });
    throw errorOf(error, plan.home);
  }
}

/** Taken as it is, made anew, or left with the signer that has it; gives the public one. */
async function placeKey(
  { validatorKeyFile, passphrase, settings }: NewHome,
  path: string,
): Promise<Uint8Array> {
  const socket = settings["signer.socket"] ?? "";
  if (socket !== "") return await keyOfSigner(socket);
  if (validatorKeyFile === undefined) {
    await writeKeyFile(path, secretKeyFromSeed("ed25519", randomBytes(32)), passphrase);
  } else {
    await publicKeyOfFile(validatorKeyFile);
    copyFileSync(validatorKeyFile, path);
  }
  return await publicKeyOfFile(path);
}

export function errorOf(error: unknown, at: string): unknown {
  const isSystem = error instanceof Error && "syscall" in error;
  return isSystem ? new NodeError("HOME_IO", { at, cause: error }) : error;
}

interface ReadGenesis {
  readonly chainId: string;
  readonly bytes: Uint8Array;
}

/** L-20: the genesis in its JSON form (W-12), judged as every node judges it. */
export function readGenesis(path: string): ReadGenesis {
  let json: unknown;
  try {
    json = JSON.parse(readFileSync(path, "utf8"));
  } catch (cause) {
    throw new NodeError("GENESIS_REFUSED", { at: path, what: "it can't be read as JSON", cause });
  }
  const genesis = fromJson(genesisSchema, json);
  if (isRejection(genesis)) throw new NodeError("GENESIS_REFUSED", { at: path, what: `${genesis}` });
  const bytes = encode(genesisSchema, genesis);
  const ports = { hasher: nativeHasher, verifier: nativeVerifier, isRegistrableKey: nativeIsRegistrableKey };
  const initial = initialStateOf(ports, bytes);
  if (isRejection(initial)) throw new NodeError("GENESIS_REFUSED", { at: path, what: `${initial}` });
  return { chainId: initial.chainId, bytes };
}

export interface OpenedHome {
  readonly paths: HomePaths;
  readonly config: Config;
  readonly genesis: ReadGenesis;
  /** None where a signer has it (N-102). */
  readonly validatorKey: SecretKey | undefined;
  readonly nodeKey: SecretKey;
}

export interface OpenSources {
  readonly flags: Readonly<Partial<Record<SettingName, string>>>;
  readonly env: Readonly<Record<string, string | undefined>>;
  /** Asked for only where the key is sealed. */
  passphrase(): Promise<string>;
}

/** N-11: all that a start needs of its home. */
export async function openHome(home: string, { flags, env, passphrase }: OpenSources): Promise<OpenedHome> {
  if (!existsSync(home)) throw new NodeError("HOME_MISSING", { at: home });
  const paths = homePaths(home);
  const config = readConfig({ path: paths.config, flags, env });
  const genesis = readGenesis(paths.genesis);
  const nodeKey = await readKeyFile(paths.nodeKey, passphrase);
  const isElsewhere = config["signer.socket"] !== "";
  const validatorKey = isElsewhere ? undefined : await readKeyFile(paths.validatorKey, passphrase);
  return { paths, config, genesis, nodeKey, validatorKey };
}
