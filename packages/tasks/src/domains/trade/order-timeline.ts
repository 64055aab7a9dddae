/** An order's history in time order. Once the order is disputed, it includes the evidence that the caller can read. */
import { type FeedEvent, listHistory, SEARCH_PAGE_MAX } from "@touchmark/api";
import { ApiError, allItems } from "@touchmark/client";
import { shortId } from "@touchmark/client/text";
import {
  bytesToKey,
  DAY,
  equalBytes,
  type Id,
  type IdKind,
  idFromText,
  idToText,
  isRejection,
  Nanos,
} from "@touchmark/core";
import {
  accreditations,
  type Certificate,
  certificates,
  designVersions,
  distinctIds,
  finalDeadline,
  handleEvent,
  isEvent,
  jobs,
  type Keyspace,
  type Order,
  type OrderOutcome,
  orderFacts,
  orderOutcomes,
  publicLots,
  recalls,
  standards,
  subOrders,
  unitCertificates,
} from "@touchmark/state";
import { versionTitle } from "../../records/design-metadata.ts";
import { describeWarning, readWarnings } from "../../records/warnings.ts";
import type { TaskClient } from "../../runtime/client.ts";
import { getIfReadable } from "../../runtime/ledger-reads.ts";
import { counted, formatDeadline } from "../../runtime/summary.ts";
import { FACT_TEXTS, ORDER_EVENTS, type Sentence, STANDING_EVENTS } from "./timeline-text.ts";

/** For each kind of record. Each history needs its own request, but records are read in batches. */
const HISTORIES_MAX = 32;
const RECORDS_MAX = 512;
const HISTORY_EVENTS_MAX = 1_000;

export interface TimelineEntry {
  readonly at: Nanos;
  /** If present, the subject of `text`. */
  readonly who: Id<"acct"> | undefined;
  readonly text: string;
}

export interface Timeline {
  /** Oldest first. */
  readonly entries: readonly TimelineEntry[];
  /** What the timeline leaves out, and which entries have no proof. */
  readonly notes: readonly string[];
}

export async function readOrderTimeline(client: TaskClient, id: Id<"ordr">, order: Order): Promise<Timeline> {
  const outcome = order.until === undefined ? await client.get(orderOutcomes, id) : undefined;
  const reader = new TimelineReader(client, id, order);
  reader.addMilestones(outcome);
  if (order.dispute !== undefined) await reader.addEvidence(order.dispute.at);
  const entries = reader.entries
    .filter((it) => outcome === undefined || it.at <= outcome.at)
    .toSorted((a, b) => Number(a.at - b.at));
  return { entries: groupRepeats(entries), notes: [...reader.notes] };
}

/** Equal sentences on the same UTC day become one entry. */
function groupRepeats(entries: readonly TimelineEntry[]): readonly TimelineEntry[] {
  const groups = Map.groupBy(entries, ({ at, who, text }) => `${at / DAY} ${who && bytesToKey(who)} ${text}`);
  return [...groups.values()].flatMap(([first, ...rest]) => {
    const last = rest.at(-1);
    const repeats = last ? ` (${rest.length + 1} times, the last at ${formatDeadline(last.at)})` : "";
    return first ? [{ ...first, text: `${first.text}${repeats}` }] : [];
  });
}

class TimelineReader {
  readonly entries: TimelineEntry[] = [];
  readonly notes = new Set<string>();
  private readonly client: TaskClient;
  private readonly id: Id<"ordr">;
  private readonly order: Order;

  constructor(client: TaskClient, id: Id<"ordr">, order: Order) {
    this.client = client;
    this.id = id;
    this.order = order;
  }

  /** These times come from proven records, so a node cannot add or hide one. */
  addMilestones(outcome: OrderOutcome | undefined): void {
    const { terms, placedAt, committedAt, shippedAt, deliveredAt, dispute, ruling } = this.order;
    this.add(placedAt, [terms.buyer, "placed the order"]);
    // A firm offer or a bid commits the maker before the order exists.
    const acceptedAt = committedAt !== undefined && committedAt < placedAt ? placedAt : committedAt;
    this.add(acceptedAt, [terms.maker, "accepted the order"]);
    this.add(shippedAt, [terms.maker, "shipped the order"]);
    this.add(deliveredAt, [undefined, "The order was delivered"]);
    this.add(dispute?.at, [dispute?.by, "disputed the order"]);
    this.add(ruling?.at, [ruling?.by, "ruled on the dispute"]);
    if (outcome?.kind === "settled") {
      this.add(outcome.at, [
        undefined,
        `The order was settled for ${outcome.units} of ${counted(terms.quantity, "unit")}`,
      ]);
    } else {
      this.add(outcome?.at, [undefined, "The order was cancelled"]);
    }
  }

  async addEvidence(disputedAt: Nanos): Promise<void> {
    const { terms, tendered, deliveredAt = disputedAt } = this.order;
    for (const { at } of tendered) this.add(at, [undefined, "A unit was tendered to the buyer"]);
    for (const [at, name] of [
      [terms.dueAt, "due date"],
      [finalDeadline(terms), "final deadline"],
    ] as const) {
      if (at < deliveredAt) this.add(at, [undefined, `The ${name} passed`]);
    }
    this.notes.add(
      "Events and warnings come from the node's index. They have no proofs, so a node could add or hide one.",
    );
    await Promise.all([this.addPrivateFacts(), this.addProduction(), this.addDesigns()]);
  }

  private async addPrivateFacts(): Promise<void> {
    const { client, order } = this;
    const facts = await getIfReadable(client, orderFacts, this.id);
    this.notes.add(
      facts === undefined
        ? "Only the maker and the arbiters see the entries about the licence, the design file and sub-orders."
        : "The entries about the licence, the design file and sub-orders end when the dispute opened.",
    );
    for (const { kind, at, by, part } of facts ?? []) {
      const text = `${FACT_TEXTS[kind]}${part ? `: ${await versionTitle(client, part)}` : ""}`;
      if (at === undefined) {
        this.add(Nanos.of(order.placedAt - 1n), [by, `${text} (at some time before the order)`]);
      } else {
        this.add(at, [by, text]);
      }
    }

    const { policy, part } = await client.require(designVersions, order.terms.version);
    if (order.licence !== undefined || policy === "open" || part !== undefined) return;
    const source = policy === "private" ? "Only the design's owner can grant one" : "Any maker can take one";
    this.add(order.dispute?.at, [undefined, `The order has no licence. ${source}`]);
  }

  /** A design that is retired or repriced can keep the maker from buying its parts. */
  private async addDesigns(): Promise<void> {
    const { terms, placedAt, committedAt = placedAt } = this.order;
    const parts = (await this.client.get(subOrders, this.id)) ?? [];
    for (const id of this.limit(
      [terms.version, ...parts.map((it) => it.version)],
      HISTORIES_MAX,
      "designs",
    )) {
      await this.addStanding("vers", id, [undefined, await versionTitle(this.client, id)], committedAt);
    }
  }

  private async addProduction(): Promise<void> {
    const { client, order } = this;
    const ofOrder = await this.history("ordr", this.id);
    const opened = ofOrder.flatMap(({ event }) =>
      isEvent(event, "job.opened", "job.declared") ? [event.job] : [],
    );
    const jobIds = this.limit(opened, HISTORIES_MAX, "jobs");
    // A dispute is more often about the units that the buyer has not accepted.
    const received = new Set(order.received.map(bytesToKey));
    const missing = order.units.filter((it) => !received.has(bytesToKey(it)));
    const histories = await Promise.all([
      ...jobIds.map((it) => this.history("job", it)),
      ...this.limit([...missing, ...order.units], HISTORIES_MAX, "units").map((it) =>
        this.history("unit", it),
      ),
    ]);
    // An event is in the history of every record that it names.
    const events = new Map([...ofOrder, ...histories.flat()].map((it) => [it.cursor, it]));
    for (const { time, event } of events.values()) this.add(time, handleEvent(ORDER_EVENTS, event, order));

    const used = (await client.getMany(jobs, jobIds)).flatMap((it) => it?.lots ?? []).map((it) => it.lot);
    const lotIds = this.limit(used, RECORDS_MAX, "lots");
    const ofLots = (await client.getMany(publicLots, lotIds)).flatMap((it) => it?.certificates ?? []);
    const ofUnits = (await client.getMany(unitCertificates, order.units)).flatMap((it) => it ?? []);
    const found = await this.records(certificates, [...ofLots, ...ofUnits], RECORDS_MAX, "certificates");
    await Promise.all([this.addCertification(found.map(([, it]) => it)), this.addWarnings(lotIds)]);
  }

  private async addCertification(found: readonly Certificate[]): Promise<void> {
    const { terms } = this.order;
    const required = [...terms.lotStandards, ...terms.unitStandards];
    const named = await this.records(
      standards,
      [...required, ...found.map((it) => it.standard)],
      HISTORIES_MAX,
      "standards",
    );
    const codes = new Map(named.map(([id, it]) => [bytesToKey(id), it.code]));
    const codeOf = (id: Id<"stnd">) => codes.get(bytesToKey(id)) ?? shortId("stnd", id);

    for (const { subject, standard, issuer, issuedAt, until, revokedBy, revokedAt } of found) {
      const goods = subject.kind === "lot" ? `the lot ${shortId("lot", subject.id)}` : `a ${subject.kind}`;
      const name = `${codeOf(standard)} certificate of ${goods}`;
      this.add(issuedAt, [issuer, `certified a ${subject.kind} under ${codeOf(standard)}`]);
      this.add(revokedAt, [revokedBy, `revoked the ${name}`]);
      if (until !== undefined && until < this.client.now()) {
        this.add(until, [undefined, `The ${name} expired`]);
      }
    }

    const used = [...found.map((it) => it.accreditation), ...(await this.lostAccreditations(required))];
    const held = await this.records(accreditations, used, HISTORIES_MAX, "accreditations");
    const parties = [terms.maker, terms.inspector, terms.carrier, ...found.map((it) => it.issuer)];
    const companies = this.limit(
      parties.filter((it) => it !== undefined),
      HISTORIES_MAX,
      "companies",
    );

    await Promise.all([
      ...named.map(([id, it]) => this.addStanding("stnd", id, [it.body, it.code])),
      ...held.map(([id, it]) => this.addStanding("accr", id, [it.holder, codeOf(it.standard)])),
      ...companies.map((id) => this.addStanding("acct", id, [id, ""])),
    ]);
  }

  /** A required certificate may be missing because nobody could issue it. */
  private async lostAccreditations(required: readonly Id<"stnd">[]): Promise<readonly Id<"accr">[]> {
    const { api } = this.client;
    const lists = required.map((id) =>
      this.fromIndex(
        allItems(
          (after) => api.list(accreditations, { of: idToText("stnd", id), ...(after && { after }) }),
          RECORDS_MAX,
        ),
      ),
    );
    return (await Promise.all(lists))
      .flat()
      .filter(({ record }) => record.status === "REVOKED" || record.suspendedAt !== undefined)
      .map((it) => it.id);
  }

  private async addWarnings(lotIds: readonly Id<"lot">[]): Promise<void> {
    const goods = [
      ...this.order.units.map((it) => idToText("unit", it)),
      ...lotIds.map((it) => idToText("lot", it)),
    ];
    const warnings = await this.fromIndex(readWarnings(this.client.api, goods));
    const noticed = warnings.flatMap((it) => {
      const id = idFromText("rcll", it.source);
      return isRejection(id) ? [] : [{ ...it, id }];
    });
    for (const [id, { openedAt }] of await this.records(
      recalls,
      noticed.map((it) => it.id),
      RECORDS_MAX,
      "warnings",
    )) {
      for (const notice of noticed.filter((warning) => equalBytes(warning.id, id))) {
        this.add(openedAt, [
          undefined,
          `A ${notice.record.startsWith("lot") ? "lot" : "unit"} has a warning. ${describeWarning(notice)}`,
        ]);
      }
    }
  }

  private async addStanding<Kind extends IdKind>(
    kind: Kind,
    id: Id<Kind>,
    record: Sentence,
    since = 0n,
  ): Promise<void> {
    for (const { time, event } of await this.history(kind, id)) {
      if (time >= since) this.add(time, handleEvent(STANDING_EVENTS, event, record));
    }
  }

  private add(at: Nanos | undefined, sentence: Sentence | undefined): void {
    if (at !== undefined && sentence !== undefined) {
      this.entries.push({ at, who: sentence[0], text: sentence[1] });
    }
  }

  /** The first `max` distinct ids. */
  private limit<K extends Uint8Array>(ids: readonly K[], max: number, plural: string): readonly K[] {
    const distinct = distinctIds(ids);
    if (distinct.length > max) {
      this.notes.add(`The timeline covers only ${max} of the ${distinct.length} ${plural}.`);
    }
    return distinct.slice(0, max);
  }

  private async records<K extends Uint8Array, V>(
    space: Keyspace<K, V>,
    ids: readonly K[],
    max: number,
    plural: string,
  ) {
    const wanted = this.limit(ids, max, plural);
    const values = await this.client.getMany(space, wanted);
    return wanted.flatMap((id, at) => {
      const value = values[at];
      return value === undefined ? [] : [[id, value] as const];
    });
  }

  /** Oldest first. */
  private async history<Kind extends IdKind>(kind: Kind, id: Id<Kind>): Promise<readonly FeedEvent[]> {
    const read = async (after: string | undefined) => {
      const page = await this.client.api.call(listHistory, {
        id: idToText(kind, id),
        after,
        limit: SEARCH_PAGE_MAX,
      });
      if (!page.isComplete) this.notes.add("The node does not keep the oldest events.");
      return page;
    };
    const events = await this.fromIndex(allItems(read, HISTORY_EVENTS_MAX));
    if (events.length === HISTORY_EVENTS_MAX) {
      this.notes.add(
        `The timeline covers only the newest ${HISTORY_EVENTS_MAX} events of ${shortId(kind, id)}.`,
      );
    }
    return events.toReversed();
  }

  /** A node need not have an index. The proven entries are still useful without it. */
  private async fromIndex<T>(items: Promise<readonly T[]>): Promise<readonly T[]> {
    try {
      return await items;
    } catch (error) {
      if (!(error instanceof ApiError)) throw error;
      this.notes.add(
        "The node's index did not answer, so events, lots or warnings are missing. Try another node.",
      );
      return [];
    }
  }
}
