import { bytesToHex, must } from "@touchmark/core";
import { chainSpace } from "../../src/engine/genesis.ts";
import { accreditations, programmes, standards } from "../../src/records/certification.ts";
import { claims, contests, designs, designVersions } from "../../src/records/designs.ts";
import { jobs } from "../../src/records/fabrication.ts";
import { arbiterRoster, deposits, proposals } from "../../src/records/governance.ts";
import { machines, participants, sessions } from "../../src/records/identity.ts";
import { kits } from "../../src/records/kits.ts";
import { licences } from "../../src/records/licences.ts";
import { lots } from "../../src/records/materials.ts";
import { type Order, offers, orders } from "../../src/records/orders.ts";
import { currencies, holds } from "../../src/records/payments.ts";
import { bids, rfqs } from "../../src/records/rfqs.ts";
import { attestations, sealCases } from "../../src/records/seals.ts";
import { units } from "../../src/records/units.ts";
import { SINGLETON_KEY } from "../../src/store/keyspace.ts";
import type { WalkStore } from "./store.ts";

class Tally {
  private readonly counts = new Map<string, number>();

  add(id: Uint8Array): void {
    const name = bytesToHex(id);
    this.counts.set(name, (this.counts.get(name) ?? 0) + 1);
  }

  of(id: Uint8Array): number {
    return this.counts.get(bytesToHex(id)) ?? 0;
  }
}

function isOpen({ status }: Order): boolean {
  return status !== "SETTLED" && status !== "CANCELLED";
}

/** What each participant has open, counted on the things themselves. */
function openEntities(store: WalkStore): Tally {
  const open = new Tally();
  for (const [, { owner, status }] of store.all(machines)) if (status !== "RETIRED") open.add(owner);
  for (const [, { grantor: of, revoked }] of store.all(sessions)) if (!revoked) open.add(of);
  for (const [, { standard, status }] of store.all(accreditations)) {
    const { body } = must(store.find(standards, standard), "a standard");
    if (status === "ACTIVE" || status === "SUSPENDED") open.add(body);
  }
  for (const [, { producer, status }] of store.all(programmes))
    if (["APPLIED", "ACTIVE", "SUSPENDED"].includes(status)) open.add(producer);
  for (const [, { owner, status }] of store.all(lots))
    if (["OPEN", "OFFERED", "BLOCKED"].includes(status)) open.add(owner);
  // What is held for a thing is counted with that thing.
  for (const [, { payer, owner }] of store.all(holds)) if (owner.kind !== "object") open.add(payer);
  for (const [, { author, status }] of store.all(kits)) if (status === "LIVE") open.add(author);
  for (const [, { maker, status }] of store.all(offers)) if (status === "OPEN") open.add(maker);
  for (const [, order] of store.all(orders)) if (isOpen(order)) open.add(order.terms.buyer);
  for (const [, { buyer, until }] of store.all(rfqs)) if (until !== undefined) open.add(buyer);
  for (const [, { bidder, deposit }] of store.all(bids)) if (deposit !== undefined) open.add(bidder);
  for (const [, { by }] of store.all(sealCases)) open.add(by);
  for (const [, { verifiers }] of store.all(attestations)) open.add(must(verifiers[0], "a verifier"));
  for (const [{ by }] of store.all(claims)) open.add(by);
  for (const [, { owner, current }] of store.all(designs)) if (current > 0) open.add(owner);
  for (const [, { contester }] of store.all(contests)) open.add(contester);
  for (const [, { taken, grantor, grantee, status }] of store.all(licences))
    if (status === "ACTIVE") open.add(taken ? grantee : grantor);
  for (const [, { maker, status }] of store.all(jobs))
    if (status === "OPEN" || status === "RUNNING") open.add(maker);
  for (const [, { proposer, status }] of store.all(proposals))
    if (status === "OPEN" || status === "PASSED") open.add(proposer);
  for (const [{ by }] of store.all(deposits)) open.add(by);
  return open;
}

type Terms = Omit<Order["terms"], "maker"> & Partial<Pick<Order["terms"], "maker">>;

function namedIn(
  terms: Pick<Terms, "maker" | "inspector" | "carrier" | "arbiter" | "backupArbiter" | "lines">,
) {
  const { maker, inspector, carrier, arbiter, backupArbiter, lines } = terms;
  const named = [maker, inspector, carrier, arbiter, backupArbiter, ...lines.map((it) => it.payee)];
  return named.filter((it) => it !== undefined);
}

/** I-12: what of others pays to a participant or relies on it. */
function tiesOf(store: WalkStore): Tally {
  const ties = new Tally();
  for (const [, { owner }] of store.all(holds)) if (owner.kind === "parties") ties.add(owner.payee);
  for (const [, { issuer, attestor }] of store.all(currencies))
    for (const id of [issuer, attestor]) ties.add(id);
  const agreed = [
    ...store.all(orders).flatMap(([, order]) => (isOpen(order) ? [order.terms] : [])),
    ...store.all(rfqs).flatMap(([, { until, agreement }]) => (until === undefined ? [] : [agreement])),
  ];
  for (const terms of agreed) for (const id of namedIn(terms)) ties.add(id);
  for (const [, { authors }] of store.all(designVersions)) for (const { payee } of authors) ties.add(payee);
  for (const [, { owner, custodian, status }] of store.all(units)) {
    const isOver = status === "RETIRED" || status === "SCRAPPED";
    for (const id of [owner, custodian]) if (id !== undefined && !isOver) ties.add(id);
  }
  for (const id of store.find(arbiterRoster, SINGLETON_KEY) ?? []) ties.add(id);
  ties.add(must(store.find(chainSpace, SINGLETON_KEY), "the chain's record").fund);
  return ties;
}

/** I-12: what participants count of themselves is what there is. */
export function counterViolations(store: WalkStore): readonly string[] {
  const [open, ties] = [openEntities(store), tiesOf(store)];
  return store.all(participants).flatMap(([id, { openObjects, dependents: counted }]) => {
    const name = `participant ${bytesToHex(id)}`;
    return [
      ...(openObjects === open.of(id) ? [] : [`${name} counts ${openObjects} open, and has ${open.of(id)}`]),
      ...(counted === ties.of(id) ? [] : [`${name} counts ${counted} ties, and has ${ties.of(id)}`]),
    ];
  });
}
