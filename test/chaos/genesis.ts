/** The participants and the two genesis files of a run. Every key is derived from a name. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import {
  type BuiltGenesis,
  buildGenesis,
  type ChannelGenesis,
  channelGenesisOf,
  type GenesisPlan,
  genesisDomains,
  genesisParameter,
} from "@touchmark/client";
import { newLedgerSecret } from "@touchmark/client/keys";
import { type TrustPoint, trustGenesis, withSharedStore } from "@touchmark/client/light";
import { NATIVE_CRYPTO } from "@touchmark/client/native";
import {
  assert,
  DAY,
  Duration,
  fromJson,
  type Id,
  isRejection,
  MILLISECOND,
  must,
  Nanos,
} from "@touchmark/core";
import { genesisDigest, genesisSchema, ledgerSecretToText } from "@touchmark/state";
import { participant, signerNamed } from "../support/memory-chain.ts";
import type { Plan } from "./plan.ts";

export const CURRENCY = "EUR";
/** The accounts that pay each other. The first ones also operate the channel's validators. */
export const TRADERS = ["acme", "bolt", "cast", "dyna"] as const;
export const MAKER = "maker";

const PARAMETERS = { fastPeriods: "1", publicReads: "1", fundBps: "0", arbiterFeeMin: "0" };
/** V-3: the first block is due this long after the genesis time, and nothing can be proven before it. */
const IDLE_INTERVAL_MS = 60_000;

export interface ChainGenesis {
  readonly files: { readonly genesisFile: string; readonly secretFile: string };
  /** All clients share it, so they also notice conflicting certificates. */
  readonly trusted: TrustPoint;
  /** The accounts whose balances the checker follows. */
  readonly accounts: readonly string[];
  idOf(name: string): Id<"acct">;
}

export interface Genesis {
  readonly main: ChainGenesis;
  readonly channel: ChainGenesis & Pick<ChannelGenesis, "id" | "registration">;
}

export function operatorOf(validator: string): string {
  return `operator-${validator}`;
}

function writeChain(
  plan: Omit<GenesisPlan, "time" | "secret" | "parameters" | "fund" | "domains">,
  accounts: readonly string[],
): ChainGenesis & Pick<BuiltGenesis, "json"> {
  const secret = newLedgerSecret();
  const { json, idOf } = buildGenesis({
    ...plan,
    domains: genesisDomains("all"),
    secret,
    time: Nanos.of(BigInt(Date.now() - IDLE_INTERVAL_MS) * MILLISECOND),
    participants: [...plan.participants, participant("fund")],
    fund: signerNamed("fund"),
    parameters: Object.entries(PARAMETERS).map(([name, value]) => genesisParameter(name, value, true)),
  });
  const files = {
    genesisFile: join("/run", `${plan.name}.json`),
    secretFile: join("/run", `${plan.name}.secret`),
  };
  writeFileSync(files.genesisFile, JSON.stringify(json));
  writeFileSync(files.secretFile, ledgerSecretToText(secret), { mode: 0o600 });
  const trusted = withSharedStore(trustGenesis(json, NATIVE_CRYPTO));
  return { json, files, trusted, accounts, idOf: (name) => idOf(signerNamed(name)) };
}

export function writeGenesis({ validators, spares, channelValidators }: Plan): Genesis {
  const main = writeChain(
    {
      name: "main",
      participants: [
        ...[...validators, ...spares].map((it) => participant(operatorOf(it), "registrar")),
        ...TRADERS.map((it) => participant(it)),
        ...[participant(MAKER, "maker"), participant("designer", "designer")],
        ...[participant("bank", "issuer"), participant("auditor", "attestor")],
        ...[participant("arbiter", "arbiter"), participant("backup", "arbiter")],
      ],
      validators: validators.map((it) => ({
        signer: signerNamed(it),
        participant: signerNamed(operatorOf(it)),
      })),
      currencies: [
        { code: CURRENCY, decimals: 2, issuer: signerNamed("bank"), attestor: signerNamed("auditor") },
      ],
      arbiters: [signerNamed("arbiter"), signerNamed("backup")],
    },
    [...TRADERS, MAKER],
  );
  const members = TRADERS.slice(0, channelValidators.length);
  const { epoch, validators: mainKeys } = main.trusted;
  const channel = writeChain(
    {
      name: "supply",
      participants: members.map((it) => participant(it)),
      validators: channelValidators.map((it, i) => ({
        signer: signerNamed(it),
        participant: signerNamed(must(members[i], "a member")),
      })),
      currencies: [],
      channel: {
        main: { name: "main", genesis: digestOf(main.json), epoch, validators: mainKeys },
        arbiter: main.idOf("arbiter"),
        anchorTimeout: Duration.of(DAY),
        currencies: [{ code: CURRENCY, decimals: 2 }],
        members: members.map((it) => ({ key: signerNamed(it).publicKey, account: main.idOf(it) })),
        modules: [],
      },
    },
    members,
  );
  const { id, registration } = must(channelGenesisOf(channel.json), "a channel's genesis");
  return { main, channel: { ...channel, id, registration } };
}

function digestOf(json: BuiltGenesis["json"]) {
  const genesis = fromJson(genesisSchema, json);
  assert(!isRejection(genesis), "the genesis is invalid");
  return genesisDigest(NATIVE_CRYPTO, genesis.body);
}
