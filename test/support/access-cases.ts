/** For each route: what each kind of caller must get, and the requests with which the crawl covers it. */

import { excerptKeys } from "@touchmark/api";
import { parseEntryKey } from "@touchmark/client/text";
import { bytesToHex, encode, must, packList } from "@touchmark/core";
import {
  accountUsage,
  balances,
  designOffers,
  publicJobs,
  publicLots,
  publicSeals,
  publicUnits,
  storeKey,
} from "@touchmark/state";
import { UNSIGNED_MESSAGE, UNSIGNED_QUERY } from "../../packages/services/test/messages/support.ts";
import { DESIGN_PRICE, OPERATOR, PAYMENT, type World } from "./access-world.ts";
import { END_TO_END_DOMAINS } from "./domains/domains.ts";
import { idOf } from "./ids.ts";

/** The HTTP status, or `without` for a 200 whose body lacks the case's `evidence`. */
type Cell = number | "without";
/** As anonymous, an unrelated member, a party and the operator. */
type Row = readonly [Cell, Cell, Cell, Cell];

const ANYONE: Row = [200, 200, 200, 200];
const MEMBERS: Row = [401, 200, 200, 200];
const OPERATOR_ONLY: Row = [401, 403, 403, 200];
const PARTY_RECORD: Row = [401, 404, 200, 200];
const PARTY_LIST: Row = [401, "without", 200, 200];
const PARTY_KEY: Row = [401, 403, 200, 200];
const FILTERED: Row = ["without", "without", 200, 200];

export interface Case {
  readonly expected: Row;
  readonly party: string;
  /** The path that the matrix requests. */
  readonly path: string;
  /** Text that a complete response contains. */
  readonly evidence: string;
  /** Further paths for the crawl. */
  readonly more: readonly string[];
  readonly init: RequestInit;
}

/** The party whose record the matrix reads, for each list of private records. */
const PARTIES = {
  lots: "mia",
  licences: "mia",
  "warranty-claims": "carol",
  sessions: "cy",
  approvals: "cy",
  orders: "ivo",
  rfqs: "cy",
  bids: "max",
  invoices: "mia",
  receivables: "sue",
  credits: "mia",
  purchases: "mia",
  shipments: "mia",
  jobs: "mia",
  units: "cy",
  seals: "cy",
  services: "cy",
  ...Object.fromEntries(END_TO_END_DOMAINS.flatMap((it) => Object.entries(it.partyLists ?? {}))),
};
const PUBLIC_LISTS = [
  "participants",
  "currencies",
  "standards",
  "accreditations",
  "kits",
  "recalls",
  ...END_TO_END_DOMAINS.flatMap((it) => it.publicLists ?? []),
];
const MEMBER_LISTS = [
  "proposals",
  "machines",
  "programmes",
  "offers",
  ...END_TO_END_DOMAINS.flatMap((it) => it.memberLists ?? []),
];
const EMPTY_LISTS = END_TO_END_DOMAINS.flatMap((it) => Object.entries(it.emptyLists ?? {}));
const WITHOUT_FILTERS = ["participants", "currencies", "proposals"];

function caseOf(expected: Row, path: string, rest: Partial<Case> = {}): Case {
  return { expected, path, party: "cy", evidence: "", more: [], init: {}, ...rest };
}

function post(body: Uint8Array): Partial<Case> {
  return {
    init: {
      method: "POST",
      body: Uint8Array.from(body),
      headers: { "content-type": "application/octet-stream" },
    },
  };
}

function idsOf(world: World, path: string): readonly string[] {
  return must(world.ids.get(path), path);
}

/** Ids differ between runs, so the expected result must hold for every record in the list. */
function firstOf(world: World, path: string): string {
  return must(idsOf(world, path)[0], `a record in ${path}`);
}

/** The path in the latest state and at two past heights. */
function atHeights({ height }: World, path: string): readonly string[] {
  return [path, ...[0.6, 0.8].map((share) => `${path}?height=${Math.floor(share * height)}`)];
}

async function entityCases(world: World): Promise<readonly (readonly [string, Case])[]> {
  const linked = [
    ...["cy", "mia", "moe"].map((it) => world.account(it)),
    ...["orders", "rfqs", "bids", "units"].map((it) => firstOf(world, it)),
    world.ordered.version,
  ];
  const bothRoutes = (name: string, id: string, party: string, [list, record]: readonly [Row, Row]) => {
    const path = `/v1/${name}`;
    const filters = WITHOUT_FILTERS.includes(name)
      ? []
      : [...linked.map((it) => `of=${it}`), "status=SETTLED"];
    const records = idsOf(world, name).flatMap((it) => atHeights(world, `${path}/${it}`));
    return [
      [
        `GET ${path}`,
        caseOf(list, path, { party, evidence: id, more: filters.map((it) => `${path}?${it}`) }),
      ],
      [
        `GET ${path}/{${name === "currencies" ? "code" : "id"}}`,
        caseOf(record, `${path}/${id}`, { party, evidence: id, more: records }),
      ],
    ] as const;
  };
  const certified = await world.get(OPERATOR, `/v1/certificates?of=${(await world.list("units", "cy"))[0]}`);
  const certificate = (certified.json as { items: { id: string }[] }).items[0]?.id;
  const restricted = Object.entries(PARTIES).map(async ([name, party]) =>
    bothRoutes(name, must((await world.list(name, party))[0], `${name} of ${party}`), party, [
      PARTY_LIST,
      PARTY_RECORD,
    ]),
  );
  return [
    ...PUBLIC_LISTS.flatMap((name) => bothRoutes(name, firstOf(world, name), "cy", [ANYONE, ANYONE])),
    ...bothRoutes("designs", world.ordered.design, "cy", [ANYONE, ANYONE]),
    ...bothRoutes("versions", world.ordered.version, "cy", [ANYONE, ANYONE]),
    ...MEMBER_LISTS.flatMap((name) => bothRoutes(name, firstOf(world, name), "cy", [MEMBERS, MEMBERS])),
    ...(await Promise.all(restricted)).flat(),
    ...bothRoutes("certificates", must(certificate, "a certificate"), "cy", [FILTERED, ANYONE]),
    ...bothRoutes("audits", firstOf(world, "audits"), "sue", [PARTY_LIST, PARTY_RECORD]),
    ...bothRoutes("files", world.encrypted.file, "cy", [FILTERED, PARTY_RECORD]),
    ...bothRoutes("requests", world.encrypted.request, "cy", [PARTY_LIST, PARTY_RECORD]),
  ];
}

/** A lot that the unit was made from. */
async function lotOf(world: World, unit: string): Promise<string> {
  const read = async <T>(path: string) => ((await world.get(OPERATOR, path)).json as { record: T }).record;
  const { job } = await read<{ job: string }>(`/v1/units/${unit}`);
  const { lots } = await read<{ lots: readonly { lot: string }[] }>(`/v1/jobs/${job}`);
  return must(lots[0], "a lot").lot;
}

function balanceKeyOf(account: string): Uint8Array {
  return storeKey(balances, { account: idOf("acct", account), currency: "EUR" });
}

function proofPath(key: Uint8Array): string {
  return `/v1/proofs/${bytesToHex(key)}`;
}

function provableKeys(world: World): readonly Uint8Array[] {
  const each = (path: string, keyOf: (id: string) => Uint8Array) => idsOf(world, path).map(keyOf);
  return [
    ...[...world.ids.values()].flat().map((it) => must(parseEntryKey(it), it)),
    ...each("participants", balanceKeyOf),
    ...each("participants", (it) => storeKey(accountUsage, idOf("acct", it))),
    ...each("designs", (it) => storeKey(designOffers, idOf("dsgn", it))),
    ...each("units", (it) => storeKey(publicUnits, idOf("unit", it))),
    ...each("seals", (it) => storeKey(publicSeals, idOf("seal", it))),
    ...each("jobs", (it) => storeKey(publicJobs, idOf("job", it))),
    ...each("lots", (it) => storeKey(publicLots, idOf("lot", it))),
  ];
}

/** Keyed by method and path template. */
export async function casesOf(world: World): Promise<ReadonlyMap<string, Case>> {
  const cy = world.account("cy");
  const recall = `/v1/recalls/${firstOf(world, "recalls")}`;
  const { bytes, txid } = must(world.payment, "a payment");
  const payment = { party: "bob", evidence: `"amount":${PAYMENT}` };
  const paid = await world.get(OPERATOR, `/v1/transactions/${bytesToHex(txid)}`);
  const paymentHeight = (paid.json as { height: number }).height;
  const heights = Array.from({ length: world.height }, (_, at) => at + 1);
  const { design, version } = world.ordered;
  const [unit] = await world.list("units", "cy");
  const order = must((await world.list("orders", "ivo"))[0], "an order");
  const encrypted = `/v1/files/${world.encrypted.file}`;
  const fixed = (expected: Row, ...paths: readonly string[]) =>
    paths.map((it) => [`GET ${it}`, caseOf(expected, it)] as const);
  return new Map([
    ...(await entityCases(world)),
    ...fixed(
      ANYONE,
      "/v1/auth/challenge",
      "/v1/status",
      "/v1/ledger-versions",
      "/v1/activity",
      "/v1/overview",
      "/v1/blocks",
      "/v1/validators",
      "/v1/validators/changes",
    ),
    ...fixed(ANYONE, "/v1/openapi.json", "/v1/problems", "/v1/proofs/txids"),
    // An anonymous 404 shows that the route is public.
    ...EMPTY_LISTS.flatMap(([name, id]) => [
      ...fixed(ANYONE, `/v1/${name}`),
      [`GET /v1/${name}/{id}`, caseOf([404, 404, 404, 404], `/v1/${name}/${id}`)] as const,
    ]),
    ...fixed(OPERATOR_ONLY, "/v1/peers", "/v1/clocks"),
    ["GET /v1/problems/{code}", caseOf(ANYONE, "/v1/problems/ACCESS_DENIED")],
    // Every caller gets as far as the body, which is malformed.
    ["POST /v1/auth/token", caseOf([400, 400, 400, 400], "/v1/auth/token", post(Uint8Array.of(1)))],
    ["POST /v1/transactions", caseOf(ANYONE, "/v1/transactions", post(bytes))],
    ["POST /v1/transactions/combined", caseOf(ANYONE, "/v1/transactions/combined", post(packList([bytes])))],
    ["POST /v1/transactions/batch", caseOf(ANYONE, "/v1/transactions/batch", post(packList([bytes])))],
    [
      "GET /v1/transactions",
      caseOf(FILTERED, `/v1/transactions?height=${paymentHeight}`, {
        party: "alice",
        evidence: '"pay.transfer"',
        more: heights.map((it) => `/v1/transactions?height=${it}`),
      }),
    ],
    [
      "GET /v1/transactions/{txid}",
      caseOf(FILTERED, `/v1/transactions/${bytesToHex(txid)}`, {
        ...payment,
        more: world.txids.map((it) => `/v1/transactions/${it}`),
      }),
    ],
    [
      "GET /v1/blocks/{height}",
      caseOf(ANYONE, "/v1/blocks/1", { more: heights.map((it) => `/v1/blocks/${it}`) }),
    ],
    [
      "GET /v1/names",
      caseOf(PARTY_LIST, `/v1/names?kind=ordr&q=${order.slice(0, 9)}`, {
        party: "ivo",
        evidence: order,
        more: [...world.ids.values()].flat().flatMap((it) => {
          const kind = /^([a-z]+)1/.exec(it)?.[1];
          return kind === undefined ? [] : [`/v1/names?kind=${kind}&q=${it.slice(0, kind.length + 2)}`];
        }),
      }),
    ],
    [
      "GET /v1/search/records",
      caseOf(PARTY_KEY, `/v1/search/records?kinds=ordr&party=${world.account("ivo")}`, {
        party: "ivo",
        evidence: order,
        more: [
          "include=record",
          "q=brakcet+wheeel",
          "sort=name",
          `party=${world.account("mia")}&scope=all&limit=200`,
        ].map((it) => `/v1/search/records?${it}`),
      }),
    ],
    [
      "GET /v1/history/{id}",
      caseOf(FILTERED, `/v1/history/${order}`, {
        party: "ivo",
        evidence: order,
        more: [...world.ids.values()].flatMap(([id = ""]) =>
          /^[a-z]+1/.test(id) ? [`/v1/history/${id}`] : [],
        ),
      }),
    ],
    [
      "GET /v1/participants/{id}/parts",
      caseOf(PARTY_KEY, `/v1/participants/${world.account("cy")}/parts`, { evidence: "items" }),
    ],
    ["GET /v1/search/designs", caseOf(ANYONE, "/v1/search/designs", { evidence: design })],
    ...["holds", "movements", "earnings"].map((name): readonly [string, Case] => {
      const pathOf = (party: string) => `/v1/balances/${world.account(party)}/${name}`;
      const more = ["ben", "mia", "moe", "ivo"].map(pathOf);
      return [`GET /v1/balances/{id}/${name}`, caseOf(PARTY_KEY, pathOf("cy"), { evidence: "items", more })];
    }),
    ...["/v1/dashboard", "/v1/dashboard/inspections"].map((path): readonly [string, Case] => {
      const pathOf = (party: string) => `${path}?company=${world.account(party)}`;
      return [`GET ${path}`, caseOf(PARTY_KEY, pathOf("cy"), { evidence: "items", more: [pathOf("mia")] })];
    }),
    [
      "GET /v1/inbox",
      caseOf(PARTY_KEY, `/v1/inbox?participant=${world.account("cy")}`, { evidence: "isComplete" }),
    ],
    [
      "GET /v1/inbox/notices",
      caseOf(
        PARTY_KEY,
        `/v1/inbox/notices?participant=${world.account("cy")}&registrar=${world.account("registrar")}`,
        {
          party: "registrar",
          evidence: "items",
        },
      ),
    ],
    [
      "GET /v1/maintenance",
      caseOf(PARTY_KEY, `/v1/maintenance?owner=${world.account("cy")}`, { evidence: "isComplete" }),
    ],
    [
      "GET /v1/units/{id}/maintenance",
      caseOf(ANYONE, `/v1/units/${unit}/maintenance`, { evidence: "isComplete" }),
    ],
    [
      "GET /v1/custody",
      caseOf(MEMBERS, `/v1/custody?without=${world.account("mia")}`, { evidence: "unreadable" }),
    ],
    ["GET /v1/search/makers", caseOf(MEMBERS, "/v1/search/makers", { evidence: world.account("mia") })],
    [
      "GET /v1/rfqs/{id}/makers",
      caseOf(PARTY_RECORD, `/v1/rfqs/${firstOf(world, "rfqs")}/makers?include=all`, {
        evidence: world.account("mia"),
      }),
    ],
    ["GET /v1/warnings", caseOf(ANYONE, `/v1/warnings?records=${unit}`, { evidence: "items" })],
    // The recall is withdrawn, so it has no marks. The index's recall suite tests who sees which.
    ...["lots", "units", "requests", "progress"].map(
      (it) => [`GET /v1/recalls/{id}/${it}`, caseOf([401, 200, 200, 200], `${recall}/${it}`)] as const,
    ),
    [
      "GET /v1/participants/{id}/staff",
      caseOf(PARTY_KEY, `/v1/participants/${cy}/staff`, { evidence: "items" }),
    ],
    ["GET /v1/serials", caseOf(PARTY_KEY, `/v1/serials?owner=${cy}`, { evidence: "items" })],
    [
      "GET /v1/search/serials",
      caseOf(PARTY_KEY, `/v1/search/serials?owner=${cy}&serial=SN-1`, { evidence: "items" }),
    ],
    ["GET /v1/stock", caseOf(PARTY_KEY, `/v1/stock?owner=${cy}`, { evidence: "items" })],
    [
      "GET /v1/stock/batches",
      caseOf(PARTY_KEY, `/v1/stock/batches?owner=${cy}&lots=${idsOf(world, "lots")[0]}`, {
        evidence: "items",
      }),
    ],
    [
      "GET /v1/stock/history",
      caseOf(PARTY_KEY, `/v1/stock/history?owner=${cy}&lot=${idsOf(world, "lots")[0]}`, {
        evidence: "items",
      }),
    ],
    [
      "GET /v1/stock/totals",
      caseOf(PARTY_KEY, `/v1/stock/totals?owner=${cy}&lot=${idsOf(world, "lots")[0]}`),
    ],
    ["GET /v1/recalls/{id}/sales", caseOf(PARTY_KEY, `${recall}/sales?seller=${cy}`, { evidence: "items" })],
    [
      "GET /v1/stock/receipts",
      caseOf(PARTY_KEY, `/v1/stock/receipts?owner=${cy}&lot=${idsOf(world, "lots")[0]}`, {
        evidence: "items",
      }),
    ],
    [
      "GET /v1/participants/{id}/part-usage",
      caseOf(PARTY_KEY, `/v1/participants/${cy}/part-usage?part=${idsOf(world, "versions")[0]}`, {
        evidence: "usedIn",
      }),
    ],
    ["GET /v1/diversions", caseOf(PARTY_KEY, `/v1/diversions?participant=${cy}`, { evidence: "items" })],
    [
      "GET /v1/trace",
      caseOf(PARTY_LIST, `/v1/trace?records=${unit}`, {
        evidence: must(unit, "a unit"),
        more: idsOf(world, "lots").flatMap((it) => [
          `/v1/trace?records=${it}`,
          `/v1/trace?records=${it}&direction=backward`,
          `/v1/units?of=${it}`,
        ]),
      }),
    ],
    [
      "GET /v1/files/{id}/content",
      caseOf(PARTY_RECORD, `${encrypted}/content`, { evidence: "age-encryption.org" }),
    ],
    ["GET /v1/files/{id}/copies", caseOf(PARTY_RECORD, `${encrypted}/copies`, { evidence: "copies" })],
    // MS-8: only the signature counts, so neither a token nor an API key gives access.
    ["POST /v1/messages", caseOf([403, 403, 403, 403], "/v1/messages", post(UNSIGNED_MESSAGE))],
    ["POST /v1/messages/query", caseOf([403, 403, 403, 403], "/v1/messages/query", post(UNSIGNED_QUERY))],
    // Only the chunk's signature counts, and this one is invalid.
    [
      "POST /v1/files/{id}/content",
      caseOf(
        [403, 403, 403, 403],
        `${encrypted}/content?key=${"01".repeat(32)}&signature=${"01".repeat(64)}`,
        post(Uint8Array.of(1)),
      ),
    ],
    // Only the token counts, and this one is invalid.
    ["GET /v1/pieces/{token}", caseOf([404, 404, 404, 404], `/v1/pieces/piece1${"q".repeat(67)}`)],
    [
      "GET /v1/lots/{id}/pieces",
      caseOf(PARTY_RECORD, `/v1/lots/${await lotOf(world, must(unit, "a unit"))}/pieces`, { party: "mia" }),
    ],
    ["GET /v1/events", caseOf(FILTERED, "/v1/events?from=0.0", payment)],
    [
      "GET /v1/units/{id}/thread",
      caseOf(FILTERED, `/v1/units/${unit}/thread`, {
        // The owner's id alone is no evidence, because public events name Cy as the repairer of some units.
        evidence: `"to":"${cy}"`,
        more: idsOf(world, "units").map((it) => `/v1/units/${it}/thread`),
      }),
    ],
    ["GET /v1/participants/{id}/reputation", caseOf(MEMBERS, `/v1/participants/${cy}/reputation`)],
    [
      "GET /v1/balances/{id}",
      caseOf(PARTY_KEY, `/v1/balances/${cy}`, {
        evidence: "free",
        more: idsOf(world, "participants").flatMap((it) => atHeights(world, `/v1/balances/${it}`)),
      }),
    ],
    [
      "GET /v1/rfqs/{id}/best-price",
      caseOf(PARTY_RECORD, `/v1/rfqs/${firstOf(world, "rfqs")}/best-price`, { party: "max" }),
    ],
    ["GET /v1/versions/{id}/bill", caseOf(PARTY_KEY, `/v1/versions/${version}/bill`)],
    ["GET /v1/versions/{id}/assemblies", caseOf(MEMBERS, `/v1/versions/${version}/assemblies`)],
    [
      "GET /v1/orders/{id}/sub-orders",
      caseOf(PARTY_RECORD, `/v1/orders/${firstOf(world, "orders")}/sub-orders`),
    ],
    [
      "GET /v1/designs/{id}/offer",
      caseOf(PARTY_RECORD, `/v1/designs/${design}/offer`, { evidence: `${DESIGN_PRICE}` }),
    ],
    [
      "GET /v1/requests/{id}/shares/{custodian}",
      caseOf(PARTY_RECORD, `/v1/requests/${world.encrypted.request}/shares/${world.account("operator-0")}`, {
        evidence: "tag",
      }),
    ],
    [
      "GET /v1/proofs/{key}",
      caseOf(PARTY_KEY, proofPath(balanceKeyOf(cy)), { more: provableKeys(world).map(proofPath) }),
    ],
    [
      "POST /v1/proofs/entries",
      caseOf(PARTY_KEY, "/v1/proofs/entries", post(encode(excerptKeys, [balanceKeyOf(cy)]))),
    ],
    ["GET /v1/proofs/events", caseOf(FILTERED, "/v1/proofs/events?from=1", payment)],
    [
      "GET /v1/proofs/receipts/{txid}",
      caseOf(ANYONE, `/v1/proofs/receipts/${bytesToHex(txid)}`, {
        more: world.txids.map((it) => `/v1/proofs/receipts/${it}`),
      }),
    ],
  ]);
}
