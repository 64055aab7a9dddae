/** The formats of this ledger version. A label has the kind of format, and the name and number that it must keep. */
import { pieceProof, proofResponse, stateExcerpt, threadEntry } from "@touchmark/api";
import { setChange } from "@touchmark/consensus";
import type { Fields, Shape } from "@touchmark/core";
import { versionDeclarations } from "@touchmark/node/membership/version-digest";
import {
  envelopeSchema,
  genesisSchema,
  type Ledger,
  receiptSchema,
  receiptSummaryOf,
  snapshotChunk,
} from "@touchmark/state";
import * as moduleApi from "@touchmark/state/module";

/** A string must never change. */
export type Formats = Readonly<Record<string, Shape | string>>;

export const RETIRED = "retired";

/** Nodes and light clients read these from a genesis file, without its state. */
const GENESIS_DEFAULTS = [
  ...["trustPeriod", "publicReads", "viewTimeout", "idleInterval"],
  ...["blockTransactionsMax", "blockBytesMax"],
] as const;

function kindsOf(label: string, shape: Shape) {
  if (shape.kind !== "variant") throw new Error(`the ${label}s must be a variant`);
  return Object.entries(shape.kinds).map(([name, fields], at) => [
    `${label} ${name} ${shape.numbers?.[at]}`,
    { kind: "tuple", fields },
  ]);
}

export function formatsOf(ledger: Ledger): Formats {
  const { catalog, registry } = ledger;
  const lists = {
    operation: registry.operationSchema,
    timer: registry.timerSchema,
    event: registry.eventSchema,
  };
  const others: Fields = {
    genesis: genesisSchema,
    transaction: envelopeSchema(registry),
    receipt: receiptSchema(ledger),
    receiptSummary: receiptSummaryOf(catalog),
    ...{ snapshotChunk, setChange, proofResponse, stateExcerpt, threadEntry, pieceProof },
  };
  const parameters = catalog.parameterNames.map((name) => ({ name, ...catalog.parameter(name) }));
  const entries = [
    ...Object.entries(lists).flatMap(([label, { shape }]) => kindsOf(label, shape)),
    ...Object.entries(others).map(([name, { shape }]) => [`format ${name}`, shape]),
    ...ledger.keyspaces.flatMap(({ name, number, key, value, position = "plain" }) => [
      [`key ${name} ${number} ${position}`, key.shape],
      [`record ${name} ${number}`, value.shape],
    ]),
    ...catalog.refusals.map(({ code, number }) => [`code ${code} ${number}`, ""]),
    ...parameters.map(({ name, number, unit }) => [`parameter ${name} ${number}`, unit]),
    ...catalog.retiredParameters.map(([name, number]) => [`parameter ${name} ${number}`, RETIRED]),
    ...GENESIS_DEFAULTS.map((name) => [`default ${name}`, `${catalog.parameter(name).defaultValue}`]),
    ["bound skew", `${catalog.parameter("skew").max}`],
    ...Object.keys(moduleApi).map((name) => [`export ${name}`, ""]),
    ...versionDeclarations(ledger)
      .filter((it) => it.startsWith("consensus "))
      .map((it) => it.split(": ")),
  ];
  // These have entries of their own. A code is encoded as its number, so its place in the list does not matter.
  const shared = new Map<unknown, string>(Object.entries(lists).map(([label, it]) => [it.shape, label]));
  const json = JSON.stringify(Object.fromEntries(entries), (name, value) => {
    if (name === "names" && value.includes("WRONG_CHAIN")) return ["any refusal code"];
    return shared.has(value) ? { kind: "choice", names: [`any ${shared.get(value)}`] } : value;
  });
  return JSON.parse(json);
}
