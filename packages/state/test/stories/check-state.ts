/** Checks `expect` rows against the current state. */

import { toId } from "@touchmark/core";
import {
  accountUsage,
  balanceOf,
  credentials,
  currencies,
  delegations,
  deposits,
  type Entity,
  holds,
  type Keyspace,
  machines,
  parameters,
  participants,
  proposals,
  sessions,
  supplies,
  validators,
} from "@touchmark/engine";
import { certificateStatus } from "../../src/modules/certification/standing.ts";
import * as rfqs from "../../src/modules/trade/rfq-records.ts";
import { catalog } from "../../src/records/all.ts";
import { certificates } from "../../src/records/certificates.ts";
import * as certification from "../../src/records/certification.ts";
import * as designs from "../../src/records/designs.ts";
import { jobs } from "../../src/records/fabrication.ts";
import { fileDigests, fileRequests, storedFiles } from "../../src/records/files.ts";
import { licences } from "../../src/records/licences.ts";
import { lots } from "../../src/records/materials.ts";
import { orders } from "../../src/records/orders.ts";
import { seals } from "../../src/records/seals.ts";
import { units } from "../../src/records/units.ts";
import { unhonouredWarranties, warrantyClaims } from "../../src/records/warranties.ts";
import type { Ledger } from "../support/ledger.ts";
import { STORY_DOMAINS } from "./domains.ts";
import {
  type Fail,
  firstMismatch,
  headAndFields,
  type LiteralFields,
  parseLiteral,
  readAs,
} from "./literals.ts";
import type { Names } from "./names.ts";

type StateRecord = Readonly<Record<string, unknown>>;
type Lookup = (key: string, fail: Fail) => StateRecord | undefined;

function lookupsOf(ledger: Ledger, names: Names): Readonly<Record<string, Lookup>> {
  const { view } = ledger;
  function byKey<K>(space: Keyspace<K, StateRecord>): Lookup {
    return (key, fail) => view.get(space, readAs(space.key, parseLiteral(key, fail), names.readings, fail));
  }
  /** For a keyspace whose values are not records. */
  function valueByKey<K>(space: Keyspace<K, unknown>): Lookup {
    return (key, fail) => {
      const value = view.get(space, readAs(space.key, parseLiteral(key, fail), names.readings, fail));
      return value === undefined ? undefined : { value };
    };
  }
  // A row can name an entity whose noun is one word.
  const entities = catalog.entities.filter(
    (it): it is Entity<unknown, StateRecord> => !it.noun.includes(" "),
  );
  return {
    ...Object.fromEntries(entities.map((it) => [it.noun, byKey(it)])),
    participant: byKey(participants),
    usage: byKey(accountUsage),
    machine: byKey(machines),
    session: byKey(sessions),
    delegation: byKey(delegations),
    credential: byKey(credentials),
    standard: byKey(certification.standards),
    accreditation: byKey(certification.accreditations),
    programme(key, fail) {
      const id = toId("prog", names.ids.get(key) ?? fail(`unknown programme "${key}"`));
      const record = view.get(certification.programmes, id);
      return record && { ...record, used: view.get(certification.usedCapacity, id) ?? 0 };
    },
    audit: byKey(certification.audits),
    /** adds the computed `effectiveStatus`. */
    certificate(key, fail) {
      const id = names.ids.get(key) ?? fail(`unknown certificate "${key}"`);
      const record = view.get(certificates, toId("cert", id));
      return record && { ...record, effectiveStatus: certificateStatus(view, toId("cert", id), names.now) };
    },
    lot: byKey(lots),
    design: byKey(designs.designs),
    designOffer: byKey(designs.designOffers),
    version: byKey(designs.designVersions),
    contest: byKey(designs.contests),
    licence: byKey(licences),
    warrantyClaim: byKey(warrantyClaims),
    unhonoured: valueByKey(unhonouredWarranties),
    request: byKey(fileRequests),
    fileDigest: valueByKey(fileDigests),
    storedFile: valueByKey(storedFiles),
    job: byKey(jobs),
    order: byKey(orders),
    rfq: byKey(rfqs.rfqs),
    bid: byKey(rfqs.bids),
    seal: byKey(seals),
    unit: byKey(units),
    currency(key) {
      const record = view.get(currencies, key);
      return record && { ...record, ...view.get(supplies, key) };
    },
    hold: byKey(holds),
    /** The key is a participant and a currency, such as `Mia EUR`. A missing entry is a zero balance. */
    balance(key, fail) {
      const [who = "", currency = ""] = key.split(" ");
      return balanceOf(view, names.participant(who, fail), currency);
    },
    proposal: byKey(proposals),
    deposit: byKey(deposits),
    parameter: byKey(parameters),
    validator: byKey(validators),
    ...Object.fromEntries(
      STORY_DOMAINS.flatMap((it) => Object.entries(it.keyspaces)).map(([name, space]) => [
        name,
        byKey(space),
      ]),
    ),
  };
}

/** Describes how the state differs from an `expect` row. Undefined if it matches. */
export function checkExpectation(text: string, ledger: Ledger, names: Names, fail: Fail): string | undefined {
  const { head, fields } = headAndFields(text, fail);
  const [, entityType = "", key = ""] = /^(\w+) +(.*)$/.exec(head) ?? [];
  const lookups = lookupsOf(ledger, names);
  const lookup = Object.hasOwn(lookups, entityType) ? lookups[entityType] : undefined;
  if (lookup === undefined)
    return fail(`unknown entity type "${entityType}", expected one of ${Object.keys(lookups).join(", ")}`);
  const [, absentKey] = /^(.*) absent$/.exec(key) ?? [];
  if ((absentKey === undefined) === (fields.size === 0))
    fail("an expect row needs either fields or the word absent");
  const record = lookup(absentKey ?? key, fail);
  if (record === undefined) return absentKey === undefined ? "the entry does not exist" : undefined;
  return absentKey === undefined ? describeMismatch(record, fields, names, fail) : "the entry still exists";
}

function describeMismatch(
  record: StateRecord,
  fields: LiteralFields,
  names: Names,
  fail: Fail,
): string | undefined {
  const name = firstMismatch(fields, record, names.readings, fail);
  return name === undefined ? undefined : `${name} is ${names.show(record[name])}`;
}
