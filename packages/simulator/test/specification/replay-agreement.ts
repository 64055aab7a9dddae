/** Repeats a trace of agreement.qnt on three real replicas, and compares what they sign after every step. */
import {
  blockHash,
  type Cut,
  cutDigest,
  type FinalityCertificate,
  type Params,
  type PrepareCertificate,
  type ViewChange,
  type WalRecord,
} from "@touchmark/consensus";
import { bytesToKey, type Digest, Duration, Height, MINUTE, must, Nanos, View } from "@touchmark/core";
import { expect } from "vitest";
import { executedOf } from "../../src/explore/instant-host.ts";
import {
  CHAIN,
  COMMITTEE,
  EPOCH,
  GENESIS,
  indexOf,
  laneOf,
  ReplayHost,
  type ReplayOptions,
  SIGNATURE,
  timeOf,
  tipOf,
  transactionOf,
} from "./replay-host.ts";

type Choices = readonly number[];

interface Point {
  readonly view: number;
  readonly cut: Choices;
}

interface SpecViewChange {
  readonly signer: number;
  readonly view: number;
  readonly final: Choices;
  readonly certificates: readonly Point[];
}

interface SpecReplica {
  readonly proposed: readonly Point[];
  readonly prepared: readonly Point[];
  readonly committed: readonly Point[];
  readonly finals: readonly Point[];
  readonly executed: readonly Choices[];
  readonly viewChanges: readonly SpecViewChange[];
  readonly newViews: readonly { readonly view: number; readonly viewChanges: readonly SpecViewChange[] }[];
  readonly delivered: Choices;
  readonly final: Choices;
  readonly certificates: readonly Point[];
}

export interface AgreementState {
  readonly replicas: readonly (readonly [number, SpecReplica])[];
  readonly input: {
    readonly kind: string;
    readonly replica: number;
    readonly point: Point;
    readonly viewChanges: readonly SpecViewChange[];
  };
}

/** More heights than the specification reaches. */
const HEIGHTS = 8;
const BATCHES_PER_CUT = 4;
const WAKES_MAX = 1_000;

/** Each height orders one transaction, and a correct leader advances each lane by exactly the limit. */
const PARAMS: Partial<Params> = {
  window: 2,
  blockTransactionsMax: 1,
  laneAheadBatches: BATCHES_PER_CUT,
  batchInterval: Duration.of(60n * MINUTE),
  batchingDelay: Duration.of(0n),
};
const TRANSACTIONS = Array.from({ length: HEIGHTS }, (_, at) => ({
  ...transactionOf(at + 1),
  timestamp: timeOf(at + 1),
}));
const LANES = COMMITTEE.indexes.map((id) =>
  laneOf(
    id,
    Array.from({ length: HEIGHTS * BATCHES_PER_CUT }, (_, at) => ({
      head: timeOf(HEIGHTS + at),
      sightings: at > 0 ? [] : TRANSACTIONS.map(({ txid, timestamp }) => ({ txid, timestamp })),
    })),
  ),
);
const RECORDS: readonly WalRecord[] = [
  ...TRANSACTIONS.map(
    ({ timestamp, ...transaction }) => ({ kind: "body", transaction, arrived: timestamp }) as const,
  ),
  ...LANES.flat().map((batch) => ({ kind: "batch", batch }) as const),
];

/** The specification's name of each cut that has been built. */
const NAMES = new Map<string, Choices>([[bytesToKey(GENESIS.digest), []]]);

/** Choice 1 covers one batch less of the first lane. */
function cutOf(choices: Choices): Cut {
  const height = choices.length;
  const skipped = choices.filter((it) => it === 1).length;
  const tips = LANES.map((lane, id) => tipOf(lane[height * BATCHES_PER_CUT - (id === 0 ? skipped : 0) - 1]));
  return {
    height: Height.of(height),
    parent: digestOf(choices.slice(0, -1)),
    horizon: Nanos.of(timeOf(height + 1) - 1n),
    tips,
  };
}

function digestOf(choices: Choices): Digest {
  const digest = choices.length === 0 ? GENESIS.digest : cutDigest(CHAIN, EPOCH, cutOf(choices));
  NAMES.set(bytesToKey(digest), choices);
  return digest;
}

function blockHashOf(choices: Choices): Digest {
  const last = TRANSACTIONS[choices.length - 1];
  if (last === undefined) return GENESIS.digest;
  return blockHash(CHAIN, EPOCH, digestOf(choices), blockHashOf(choices.slice(0, -1)), [
    { txid: last.txid, time: last.timestamp },
  ]);
}

const SIGNERS = [0, 1, 2].map((id) => ({ validator: indexOf(id), signature: SIGNATURE }));

function certificateOf({ view, cut }: Point): PrepareCertificate {
  return {
    epoch: EPOCH,
    view: View.of(view),
    height: Height.of(cut.length),
    digest: digestOf(cut),
    signers: SIGNERS,
  };
}

function finalityOf(cut: Choices): FinalityCertificate | undefined {
  if (cut.length === 0) return undefined;
  const block = { height: Height.of(cut.length), blockHash: blockHashOf(cut) };
  const state = {
    stateRoot: executedOf(block).stateRoot,
    validatorsSince: EPOCH,
    nextValidatorsHash: undefined,
  };
  return { epoch: EPOCH, digest: digestOf(cut), ...block, ...state, liveHash: undefined, signers: SIGNERS };
}

function viewChangeOf({ signer, view, final, certificates }: SpecViewChange): ViewChange {
  const prepared = certificates.map((it) => ({ cut: cutOf(it.cut), certificate: certificateOf(it) }));
  return {
    epoch: EPOCH,
    view: View.of(view),
    finality: finalityOf(final),
    prepared,
    validator: indexOf(signer),
    signature: SIGNATURE,
  };
}

/** The specification assumes that a replica can fetch any certified cut and its ancestors at once. */
function supply(host: ReplayHost, cut: Choices): void {
  for (let height = cut.length; height > 0; height--)
    host.receive({ kind: "cut", epoch: EPOCH, cut: cutOf(cut.slice(0, height)) });
}

function learnFinal(host: ReplayHost, cut: Choices): void {
  const finality = finalityOf(cut);
  if (finality !== undefined) host.receive({ kind: "finality", finality });
  supply(host, cut);
}

function timeOut(host: ReplayHost): void {
  const before = host.signed.length;
  for (let wakes = 0; host.signed.length === before && wakes < WAKES_MAX; wakes++) host.wake();
}

function receiveNewView(host: ReplayHost, { view, cut }: Point, changes: readonly SpecViewChange[]): void {
  const base = changes.reduce<Choices>(
    (longest, it) => (it.final.length > longest.length ? it.final : longest),
    [],
  );
  learnFinal(host, base);
  const chosen = cut
    .map((_, at) => ({ height: Height.of(at + 1), digest: digestOf(cut.slice(0, at + 1)) }))
    .slice(base.length);
  host.receive({
    kind: "newView",
    epoch: EPOCH,
    view: View.of(view),
    viewChanges: changes.map(viewChangeOf),
    chosen,
    signature: SIGNATURE,
  });
}

function apply(
  host: ReplayHost,
  { kind, replica, point, viewChanges }: AgreementState["input"],
  after: SpecReplica,
): void {
  const { signers: _, ...vote } = certificateOf(point);
  if (kind === "proposal") {
    const { epoch, view } = vote;
    host.receive({
      kind: "preprepare",
      epoch,
      view,
      cut: cutOf(point.cut),
      parentCertificate: undefined,
      signature: SIGNATURE,
    });
  } else if (kind === "prepares" || kind === "commits") {
    for (const validator of COMMITTEE.indexes.filter((it) => it !== replica))
      if (kind === "prepares")
        host.receive({ kind: "prepare", ...vote, validator, signature: SIGNATURE }, validator);
      else host.receive({ kind: "committed", ...certificateOf(point) }, validator);
    supply(host, point.cut);
  } else if (kind === "finals") learnFinal(host, point.cut);
  else if (kind === "timeout") timeOut(host);
  else if (kind === "newView") receiveNewView(host, point, viewChanges);
  else if (kind === "restart") {
    host.restart();
    supply(host, after.final);
  } else {
    for (const it of viewChanges) {
      learnFinal(host, it.final);
      host.receive({ kind: "viewChange", ...viewChangeOf(it) });
    }
  }
}

const pointText = (view: number | undefined, cut: Choices | undefined) =>
  `view ${view ?? "none"} cut [${cut ?? "unknown"}]`;
const nameOf = (digest: Digest) => NAMES.get(bytesToKey(digest));

function specified({
  proposed,
  prepared,
  committed,
  viewChanges,
  newViews,
  delivered,
}: SpecReplica): readonly string[] {
  // This also names the cuts that the real replica should have built.
  const text = ({ view, cut }: Point) => pointText(view, nameOf(digestOf(cut)));
  return [
    ...proposed.map((it) => `preprepare ${text(it)}`),
    ...prepared.map((it) => `prepare ${text(it)}`),
    ...committed.map((it) => `commit ${text(it)}`),
    ...viewChanges.map(
      (it) => `viewChange ${pointText(it.view, it.final)} with ${it.certificates.map(text).sort()}`,
    ),
    ...newViews.map((it) => `newView ${it.view} from ${it.viewChanges.map(({ signer }) => signer).sort()}`),
    `delivered [${delivered}]`,
  ].sort();
}

function observed({ signed, delivered }: ReplayHost): readonly string[] {
  const messages = signed.flatMap((it) => {
    switch (it.kind) {
      case "preprepare":
        return `preprepare ${pointText(it.view, nameOf(cutDigest(CHAIN, EPOCH, it.cut)))}`;
      case "prepare":
      case "commit":
        return `${it.kind} ${pointText(it.view, nameOf(it.digest))}`;
      case "viewChange": {
        const certificates = it.prepared.map(({ certificate }) =>
          pointText(certificate.view, nameOf(certificate.digest)),
        );
        return `viewChange ${pointText(it.view, nameOf(it.finality?.digest ?? GENESIS.digest))} with ${certificates.sort()}`;
      }
      case "newView":
        return `newView ${it.view} from ${it.viewChanges.map(({ validator }) => validator)}`;
      default:
        return [];
    }
  });
  return [...messages, `delivered [${nameOf(delivered.at(-1)?.digest ?? GENESIS.digest)}]`].sort();
}

/** P-11: the FINALs that the replica has signed although the specification does not allow them. */
function forbiddenFinals({ signed }: ReplayHost, { finals, executed }: SpecReplica): readonly string[] {
  const allowed = [
    ...finals.map((it) => pointText(it.view, it.cut)),
    ...executed.map((it) => pointText(undefined, it)),
  ];
  return signed
    .flatMap((it) => (it.kind === "final" ? pointText(it.view, nameOf(it.digest)) : []))
    .filter((it) => !allowed.includes(it));
}

/** Throws at the first step after which a real replica differs from the specification. */
export function replayAgreement(trace: readonly AgreementState[], options: ReplayOptions = {}): void {
  const ids = must(trace[0], "an initial state").replicas.map(([id]) => id);
  const hosts = new Map(ids.map((id) => [id, new ReplayHost(id, PARAMS, RECORDS, options)]));
  for (const [step, { replicas, input }] of trace.entries()) {
    for (const [id, replica] of replicas) {
      if (step > 0 && id !== input.replica) continue;
      const host = must(hosts.get(id), "a host");
      apply(host, input, replica);
      const expected = specified(replica);
      const where = `replica ${id} after step ${step}: ${JSON.stringify(input)}`;
      expect(observed(host), where).toEqual(expected);
      expect(forbiddenFinals(host, replica), where).toEqual([]);
    }
  }
}
