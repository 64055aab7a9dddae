import { encode, Nanos, portableHasher } from "@touchmark/core";
import {
  CHAIN_FORMAT,
  CHAIN_PARAMETERS,
  type Genesis,
  type GenesisBody,
  genesisEntryDigest,
  genesisSchema,
  LEDGER_VERSION,
  type Role,
  toLedgerSecret,
} from "@touchmark/engine";
import { digestOf, keyOf, signerOf } from "./parties.ts";
import { testLedger } from "./test-domain.ts";

const GENESIS_TIME = Nanos.of(1_790_000_000_000_000_000n);

const ports = { hasher: portableHasher };

/** The test participants and their genesis roles. */
const CAST: Readonly<Record<string, readonly Role[]>> = {
  Reg: ["registrar"],
  Reg2: ["registrar"],
  Std: ["standards"],
  Cert: ["certifier"],
  Cert2: ["certifier"],
  Aud: ["auditor"],
  Iss: ["issuer"],
  Att: ["attestor"],
  SealIss: ["sealIssuer"],
  Arb: ["arbiter"],
  Backup: ["arbiter"],
  Fund: [],
  Ada: ["designer"],
  Ben: ["designer"],
  Otto: ["maker"],
  Mia: ["maker"],
  Max: ["maker"],
  Moe: ["maker"],
  Sue: ["supplier"],
  Ivo: ["auditor"],
  Cy: [],
};

export const VALIDATORS = ["Reg", "Reg2", "Cert", "Cert2"] as const;

/** A ledger secret for tests. */
export const SECRET = toLedgerSecret(new Uint8Array(32).fill(0x53));
/** L-59: the secrets to which tests can rotate. */
export const LATER_SECRETS = [0x54, 0x55, 0x56].map((it) => toLedgerSecret(new Uint8Array(32).fill(it)));

/** L-54: tests skip days with one block. On a chain with this parameter, that is not an outage. */
const NO_OUTAGES = {
  number: CHAIN_PARAMETERS.outageGap.number,
  value: { kind: "duration", value: CHAIN_PARAMETERS.outageGap.max },
} as const;

type GenesisParameters = GenesisBody["parameters"];

/** Adds NO_OUTAGES and the `defaults`, unless the parameters have their own values. */
export function testParameters(
  parameters: GenesisParameters = [],
  defaults: GenesisParameters = [],
): GenesisParameters {
  const unset = [NO_OUTAGES, ...defaults].filter(({ number }) =>
    parameters.every((it) => it.number !== number),
  );
  return [...parameters, ...unset];
}

export function genesisBodyOf(changes: Partial<GenesisBody> = {}, { registry } = testLedger): GenesisBody {
  return {
    name: "story",
    time: GENESIS_TIME,
    participants: Object.entries(CAST).map(([name, roles]) => ({
      key: keyOf(name),
      recoveryKey: undefined,
      legalDigest: digestOf(`register entry of ${name}`),
      name,
      country: "DE",
      roles,
    })),
    validators: VALIDATORS.map((name) => ({
      key: keyOf(`validator of ${name}`),
      participant: keyOf(name),
      encryptionKey: undefined,
    })),
    currencies: [{ code: "EUR", decimals: 2, issuer: keyOf("Iss"), attestor: keyOf("Att") }],
    fund: keyOf("Fund"),
    arbiters: [keyOf("Arb"), keyOf("Backup")],
    secretDigest: undefined,
    ledgerVersion: LEDGER_VERSION,
    domains: registry.optionalDomains.map((it) => it.name),
    ...changes,
    parameters: testParameters(changes.parameters),
  };
}

const NAMES = [
  ...Object.keys(CAST),
  ...Object.keys(CAST).map((name) => `validator of ${name}`),
  "recovery key",
];

function signerOfKey(key: Uint8Array) {
  const name = NAMES.find((it) => Buffer.compare(keyOf(it), key) === 0);
  if (name === undefined) throw new Error("no test participant has this key");
  return signerOf(name);
}

export function genesisOf(body: GenesisBody): Genesis {
  const proofOf = (key: Uint8Array, entry: Parameters<typeof genesisEntryDigest>[2]) =>
    signerOfKey(key).sign(genesisEntryDigest(ports, body.name, entry));
  return {
    format: CHAIN_FORMAT,
    body,
    proofs: [
      ...body.participants.map((value) => proofOf(value.key, { kind: "participant", value })),
      ...body.participants.flatMap((value) =>
        value.recoveryKey === undefined ? [] : [proofOf(value.recoveryKey, { kind: "participant", value })],
      ),
      ...body.validators.map((value) => proofOf(value.key, { kind: "validator", value })),
    ],
  };
}

export function genesisBytesOf(changes: Partial<GenesisBody> = {}, ledger = testLedger): Uint8Array {
  return encode(genesisSchema, genesisOf(genesisBodyOf(changes, ledger)));
}

/** A cache key for genesis changes. A field that is set to undefined differs from one that is left out. */
export function genesisName(changes: Partial<GenesisBody>): string {
  return JSON.stringify(changes, (_, value) => (typeof value === "bigint" ? `${value}` : (value ?? null)));
}
