/** `expect` rows: what the state says after the row above. */
import { toId } from "@touchmark/core";
import { validators } from "../../src/engine/validators.ts";
import { certificateStatus } from "../../src/modules/certification/standing.ts";
import { balanceOf } from "../../src/modules/payments/money.ts";
import * as certification from "../../src/records/certification.ts";
import * as designs from "../../src/records/designs.ts";
import { jobs } from "../../src/records/fabrication.ts";
import * as governance from "../../src/records/governance.ts";
import * as identity from "../../src/records/identity.ts";
import { licences } from "../../src/records/licences.ts";
import { lots } from "../../src/records/materials.ts";
import { orders } from "../../src/records/orders.ts";
import { parameters } from "../../src/records/parameters.ts";
import * as payments from "../../src/records/payments.ts";
import * as rfqs from "../../src/records/rfqs.ts";
import { seals } from "../../src/records/seals.ts";
import { units } from "../../src/records/units.ts";
import type { Keyspace } from "../../src/store/keyspace.ts";
import type { Ledger } from "../support/ledger.ts";
import type { Names } from "./names.ts";
import { amissOf, type Complain, headAndFields, readAs, type WrittenFields, writtenOf } from "./written.ts";

type Leaf = Readonly<Record<string, unknown>>;
type Look = (key: string, complain: Complain) => Leaf | undefined;

function looksOf(ledger: Ledger, names: Names): Readonly<Record<string, Look>> {
  const { view } = ledger;
  function leaf<K>(space: Keyspace<K, Leaf>): Look {
    return (key, complain) =>
      view.get(space, readAs(space.key, writtenOf(key, complain), names.readings, complain));
  }
  return {
    participant: leaf(identity.participants),
    machine: leaf(identity.machines),
    session: leaf(identity.sessions),
    delegation: leaf(identity.delegations),
    credential: leaf(identity.credentials),
    standard: leaf(certification.standards),
    accreditation: leaf(certification.accreditations),
    programme: leaf(certification.programmes),
    audit: leaf(certification.audits),
    /** with what it reads now. */
    certificate(key, complain) {
      const id = names.ids.get(key) ?? complain(`"${key}" is no certificate here`);
      const record = view.get(certification.certificates, toId("cert", id));
      return record && { ...record, reads: certificateStatus(view, toId("cert", id), names.now) };
    },
    lot: leaf(lots),
    design: leaf(designs.designs),
    version: leaf(designs.designVersions),
    contest: leaf(designs.contests),
    licence: leaf(licences),
    job: leaf(jobs),
    order: leaf(orders),
    rfq: leaf(rfqs.rfqs),
    bid: leaf(rfqs.bids),
    seal: leaf(seals),
    unit: leaf(units),
    currency: leaf(payments.currencies),
    hold: leaf(payments.holds),
    /** Of somebody in a currency: `Mia EUR`. Who has no leaf has nothing. */
    balance(key, complain) {
      const [who = "", currency = ""] = key.split(" ");
      return balanceOf(view, names.participant(who, complain), currency);
    },
    proposal: leaf(governance.proposals),
    deposit: leaf(governance.deposits),
    parameter: leaf(parameters),
    validator: leaf(validators),
  };
}

/** What is otherwise than expected; nothing where it is as expected. */
export function whatIsAmiss(
  text: string,
  ledger: Ledger,
  names: Names,
  complain: Complain,
): string | undefined {
  const { head, fields } = headAndFields(text, complain);
  const [, what = "", key = ""] = /^(\w+) +(.*)$/.exec(head) ?? [];
  const looks = looksOf(ledger, names);
  const look = Object.hasOwn(looks, what) ? looks[what] : undefined;
  if (look === undefined) return complain(`"${what}" is none of ${Object.keys(looks).join(", ")}`);
  const [, goneKey] = /^(.*) gone$/.exec(key) ?? [];
  if ((goneKey === undefined) === (fields.size === 0)) complain("expect its fields, or that it is gone");
  const record = look(goneKey ?? key, complain);
  if (record === undefined) return goneKey === undefined ? "there is none" : undefined;
  return goneKey === undefined ? amissIn(record, fields, names, complain) : "it is still there";
}

function amissIn(record: Leaf, fields: WrittenFields, names: Names, complain: Complain): string | undefined {
  const name = amissOf(fields, record, names.readings, complain);
  return name === undefined ? undefined : `${name} is ${names.show(record[name])}`;
}
