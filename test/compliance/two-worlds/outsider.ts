/** Calls every route with everything that an outsider knows, can guess, or learns from the answers. */
import { Writable } from "node:stream";
import { type Parameter, Problem } from "@touchmark/api";
import { DEFAULT_VALIDITY } from "@touchmark/client";
import { describeEntry } from "@touchmark/client/text";
import {
  bytesToHex,
  deriveId,
  fromJson,
  hexToBytes,
  ID_BYTES,
  idToText,
  isRejection,
  must,
  packList,
  type Shape,
  toBech32m,
  toId,
  toJson,
} from "@touchmark/core";
import { nativeHasher } from "@touchmark/core/native";
import { loadRoutes } from "@touchmark/services";
import {
  catalog,
  decodeStored,
  manufacturingLedger,
  PIECE_SECRET_BYTES,
  pieceSecret,
  pieceSeeds,
  storeKey,
  tokenToText,
} from "@touchmark/state";
import { previewByReading, type ReadEntries } from "@touchmark/tasks/internal";
import { ANONYMOUS, clientOf } from "../../../packages/services/test/api/handlers.ts";
import { txidOf } from "../../../packages/services/test/api/node.ts";
import { UNSIGNED_MESSAGE, UNSIGNED_QUERY } from "../../../packages/services/test/messages/support.ts";
import { digestOf, keyOf } from "../../../packages/state/test/support/parties.ts";
import { leafOf } from "../../support/mined-neighbour.ts";
import { ID_PATTERN, kindOf, type World } from "./world.ts";

const ROUTES = await loadRoutes();

/** A reader has the labels of the first `pieces` pieces of the batch "boards". */
const READERS = {
  stranger: { name: undefined, labels: [], pieces: 0 },
  customer: { name: "Nova", labels: ["open", "restricted", "boards"], pieces: 0 },
  rival: { name: "Max", labels: ["open", "restricted", "boards"], pieces: 0 },
  formerSupplier: { name: "Sue", labels: ["boards", "box", "powder"], pieces: 24 },
  formerCustomer: { name: "Cy", labels: ["boards", "returned"], pieces: 4 },
} as const;
export type Reader = keyof typeof READERS;

/** Not a route: tests whether guessed entries exist, with the absence proofs of neighbouring keys. */
export const NEIGHBOURS = "mined neighbours";
/** Not a route: previews the reader's probes on the entries that the node proves to it (ADR 102). */
const PREVIEWS = "previews";

/** The other participants act alike in both worlds, so guesses about them would only cost time. */
const SUSPECTS = ["Mia", "Cy", "Ben", "Sue", "Moe"];
const WORDS = ["EUR", "B-2", "B-3", "S-1", "PA12", "09521234000013", "09521234000020"];
/** "valve" is the file of the private design, and the reference of the outside partner, in the first world. */
const DIGESTS = ["valve", ...SUSPECTS.map((it) => `register entry of ${it}`)].map((it) =>
  bytesToHex(digestOf(it)),
);
/** The batch "boards" has the second position only in the second world. */
const PIECE_GUESSES = [0, 100];
const ID_KINDS = catalog.entities.flatMap((it) => it.idKind ?? []);

type Route = (typeof ROUTES)[number];
type Values = Readonly<Record<string, string>>;
type Json = Readonly<Record<string, unknown>>;

function combinations<T>(choices: readonly (readonly [string, readonly T[]])[]): Record<string, T>[] {
  return choices.reduce<Record<string, T>[]>(
    (all, [name, values]) => all.flatMap((it) => values.map((value) => ({ ...it, [name]: value }))),
    [{}],
  );
}

function bytesOf(hex: unknown): Uint8Array {
  return must(hexToBytes(String(hex)), "hex");
}

/** A search returns encoded records, whose ids and fields the comparison must see. */
function withDecodedRecord(item: Json): Json {
  if (typeof item["record"] !== "string") return item;
  const { name, value } = must(
    catalog.entities.find((it) => it.idKind === kindOf(`${item["id"]}`)),
    "a kind of record",
  );
  return { ...item, record: { [name]: toJson(value, decodeStored(value, bytesOf(item["record"]), name)) } };
}

export class Outsider {
  /** By request. */
  readonly answers = new Map<string, unknown>();
  readonly ids = new Set<string>();
  private readonly world: World;
  private readonly client: ReturnType<typeof clientOf>;
  private readonly accounts: readonly string[];
  private readonly tokens: readonly string[];
  private readonly probes: World["probes"];
  /** The token of a delivery's link, and the keys that the pieces' labels have led to. */
  private readonly secretKeys = new Set<string>();

  constructor(world: World, reader: Reader) {
    const { name, labels, pieces } = READERS[reader];
    this.world = world;
    this.probes = world.probes.filter((it) => it.by === name);
    if (reader === "formerCustomer") this.secretKeys.add(bytesToHex(digestOf("link")));
    this.tokens = this.guessTokens(pieces);
    this.client = clientOf(name ? world.caller(name) : ANONYMOUS);
    this.accounts = [...SUSPECTS, ...(name ? [name] : [])].map((it) => world.id(it));
    for (const it of [...this.accounts, ...labels.map((label) => world.id(label))]) this.ids.add(it);
    // A wrong guess names nothing in either world, so only the right ones are followed.
    for (const { bytes } of world.transactions)
      for (const kind of ID_KINDS)
        this.learn(idToText(kind, deriveId(nativeHasher, kind, txidOf(bytes), 0, 0)));
  }

  /** Repeats the requests that match `only` until they reveal no new id. */
  async explore(only: RegExp): Promise<this> {
    for (let known = 0; known < this.ids.size + this.secretKeys.size;) {
      known = this.ids.size + this.secretKeys.size;
      for (const route of ROUTES)
        if (only.test(`${route.method} ${route.path}`)) await this.exploreRoute(route);
    }
    if (only.test(NEIGHBOURS)) await this.mineNeighbours();
    if (only.test(PREVIEWS)) await this.previewProbes();
    return this;
  }

  private learn(text: string): void {
    for (const page of text.match(/(?<="page":")\w{64}/g) ?? []) this.secretKeys.add(page);
    for (const id of text.match(ID_PATTERN) ?? [])
      if (kindOf(id) !== "acct" && this.world.aliases.has(id)) this.ids.add(id);
  }

  private async record(request: string, send: () => Promise<unknown>): Promise<void> {
    if (this.answers.has(request)) return;
    const answer = await send();
    this.answers.set(request, answer);
    this.learn(JSON.stringify(answer));
  }

  private async exploreRoute(route: Route): Promise<void> {
    const name = `${route.method} ${route.path}`;
    if (route.path === "/v1/proofs/{key}" || route.path === "/v1/proofs/entries") {
      // Both routes apply the same check, so a sample is enough for the second.
      for (const { label, key } of this.guessKeys(
        (it) => route.method === "GET" || it.key.shape.kind === "id",
      ))
        await this.record(`${name} ${label}`, () => this.prove(route, key));
      return;
    }
    const parameters = Object.entries({ ...route.parameters, ...route.query });
    const choices = (isRequired: boolean) =>
      parameters
        .filter(([, it]) => it.isRequired === isRequired)
        .map(([field, it]) => [field, this.guessValues(field, it)] as const);
    const options = [{}, ...choices(false).flatMap((it) => combinations([it]))];
    const requests = combinations(choices(true));
    if (requests.length === 0) throw new Error(`add a guess for each required parameter of ${name}`);
    const body = route.body && this.bodyOf(route);
    for (const values of requests.flatMap((it) => options.map((option) => ({ ...it, ...option }))))
      await this.record(`${name} ${JSON.stringify(values)}`, () => this.readPages(route, values, body));
  }

  private guessValues(name: string, parameter: Parameter<unknown>): readonly string[] {
    const { node, transactions } = this.world;
    const heights = Array.from({ length: node.chain.height }, (_, at) => `${at + 1}`);
    const guesses: Readonly<Record<string, readonly string[]>> = {
      height: parameter.isRequired ? heights : heights.filter((_, at) => at % 6 === 5),
      txid: transactions.map((it) => bytesToHex(txidOf(it.bytes))),
      since: [],
      from: ["0.0"],
      kind: ID_KINDS,
      kinds: ID_KINDS,
      roles: ["owner", "maker", "seller", "suppliers"],
      statuses: ["LIVE,RUNNING,SETTLED"],
      q: [...WORDS, "unit1", "lot1", "job1", "vers1", "dsgn1", "cert1", "pord1", "ship1"],
      party: this.accounts.slice(0, 1),
      status: ["LIVE", "RUNNING", "SETTLED"],
      policy: ["private"],
      token: this.tokens,
      key: ["01".repeat(32)],
      signature: ["01".repeat(64)],
      // Every page then ends with a cursor.
      limit: ["1"],
      after: [],
      // CSV is another form of the same answer.
      format: [],
    };
    const isValid = (text: string) => parameter.read(text) !== undefined;
    const choices = (parameter.schema["enum"] ?? []) as readonly string[];
    const valid = (guesses[name] ?? [...(isValid("any text") ? [] : this.ids), ...WORDS, ...choices]).filter(
      isValid,
    );
    if (valid.length > 0 || !parameter.isRequired) return valid;
    return ID_KINDS.map((it) => toBech32m(it, new Uint8Array(ID_BYTES))).filter(isValid);
  }

  private guessTokens(pieces: number): readonly string[] {
    const batch = toId("lot", bytesOf(this.world.hexOf(this.world.id("boards"))));
    const { seed } = must(this.world.node.chain.view.get(pieceSeeds, batch), "the seed");
    const guessed = PIECE_GUESSES.map((position) => ({
      position,
      secret: new Uint8Array(PIECE_SECRET_BYTES),
    }));
    const known = Array.from({ length: pieces }, (_, position) => ({
      position,
      secret: pieceSecret(nativeHasher, seed, position),
    }));
    return [...guessed, ...known].map((it) => tokenToText({ batch, ...it }));
  }

  private bodyOf({ path, body }: Route): unknown {
    const { bytes } = must(
      this.world.transactions.find((it) => it.by === "Max"),
      "the rival's probe",
    );
    if (path === "/v1/auth/token")
      return { challenge: new Uint8Array(32), key: new Uint8Array(32), signature: new Uint8Array(64) };
    const bodies: Readonly<Record<string, Uint8Array>> = {
      "/v1/transactions": bytes,
      "/v1/transactions/batch": packList([bytes]),
      "/v1/transactions/combined": packList([bytes]),
      "/v1/files/{id}/content": Uint8Array.of(1),
      "/v1/messages": UNSIGNED_MESSAGE,
      "/v1/messages/query": UNSIGNED_QUERY,
    };
    return body?.raw.read(must(bodies[path], `a request body for ${path}`));
  }

  /** Every key of these keyspaces that can be built from known ids and guessed values. */
  private guessKeys(includes: (space: (typeof manufacturingLedger.keyspaces)[number]) => boolean) {
    return manufacturingLedger.keyspaces.filter(includes).flatMap((space) =>
      this.guessJson(space.key.shape).flatMap((json) => {
        const key = fromJson(space.key, json);
        return isRejection(key)
          ? []
          : { label: `${space.name} ${JSON.stringify(json)}`, key: storeKey(space, key) };
      }),
    );
  }

  private guessJson(shape: Shape): readonly unknown[] {
    const ofFields = (fields: Readonly<Record<string, Shape>>) =>
      combinations(Object.entries(fields).map(([name, it]) => [name, this.guessJson(it)]));
    if (shape.kind === "id") return [...this.ids].filter((it) => kindOf(it) === shape.of);
    if (shape.kind === "tuple") return ofFields(shape.fields);
    if (shape.kind === "variant")
      return Object.entries(shape.kinds).flatMap(([kind, it]) =>
        ofFields(it).map((json) => ({ kind, ...json })),
      );
    if (shape.kind === "optional") return [undefined, ...this.guessJson(shape.of)];
    if (shape.kind === "choice") return shape.names;
    if (shape.kind === "text") return WORDS;
    if (shape.kind === "binary")
      return [...DIGESTS, ...this.secretKeys, ...[...this.ids].map((it) => this.world.hexOf(it))];
    return [0, 1, 2];
  }

  private async prove(route: Route, key: Uint8Array): Promise<unknown> {
    const answer = await this.call(route, route.body ? {} : { key: bytesToHex(key) }, [key]);
    if ("problem" in answer) return answer;
    const [{ value }] = (answer["entries"] ?? [answer]) as readonly [Json];
    return { record: describeEntry(key, value === undefined ? undefined : bytesOf(value)).record };
  }

  private async previewProbes(): Promise<void> {
    const { start, nextTime: now } = this.world.node.loop.builder;
    const { height } = this.world.node.chain;
    const route = must(
      ROUTES.find((it) => it.path === "/v1/proofs/entries"),
      "the route of proofs",
    );
    const read: ReadEntries = async (keys) => {
      const entries = (await this.call(route, {}, keys))["entries"] as readonly Json[] | undefined;
      return entries?.map(({ key, value }) => ({
        key: bytesOf(key),
        value: value === undefined ? undefined : bytesOf(value),
        height,
      }));
    };
    const request = {
      ledger: manufacturingLedger,
      chain: start.chain,
      for: undefined,
      now,
      validFor: DEFAULT_VALIDITY,
    };
    for (const { by, line, ops } of this.probes) {
      const { result } = await previewByReading(read, { ...request, sender: keyOf(by), ops }, []);
      this.answers.set(`${PREVIEWS} of line ${line}`, result);
    }
  }

  private async mineNeighbours(): Promise<void> {
    // Anyone may request these proofs. The executor serves them faster than the route.
    const prove = (key: Uint8Array) => Promise.resolve(this.world.node.loop.executor.prove(key).proof);
    for (const { label, key } of this.guessKeys(
      (it) => it.visibility !== "public" && it.visibility !== "label",
    )) {
      // Mining is slow, and cannot find an entry that does not exist.
      const isStored = this.world.node.chain.withSnapshot(({ entry }) => entry(key)) !== undefined;
      if (isStored && (await leafOf(prove, key)))
        this.answers.set(`${NEIGHBOURS} ${label}`, { exists: true });
    }
  }

  private async readPages(route: Route, values: Values, body: unknown): Promise<Json> {
    const { next, ...page }: Record<string, unknown> = await this.call(route, values, body);
    if (values["include"] === "record") page["items"] = (page["items"] as Json[]).map(withDecodedRecord);
    const cursor = ["after", "before"].find((it) => it in route.query);
    if (typeof next !== "string" || cursor === undefined) return page;
    // A cursor must not reveal the id of a hidden record either.
    for (const id of this.world.aliases.keys()) if (next.includes(this.world.hexOf(id))) this.learn(id);
    this.learn(next);
    const rest = await this.readPages(route, { ...values, [cursor]: next }, body);
    return { ...page, items: [page["items"], rest["items"]].flat() };
  }

  private async call(route: Route, values: Values, body: unknown): Promise<Json> {
    const { service } = this.world.node.server;
    const part = (names: object) => new Map(Object.entries(values).filter(([name]) => name in names));
    try {
      const call = { path: part(route.parameters), query: part(route.query), body, client: this.client };
      const reply = await route.run(service, call);
      if (reply.kind === "json") return { ...(reply.json as Json) };
      if (reply.kind === "csv") return { text: reply.text };
      const { height, index } = service.feed.latest;
      const text = await readStream(
        (sink) => reply.start(sink as never, (it) => it as Problem),
        `id: ${height}.${index}\n`,
      );
      return { items: [...text.matchAll(/^data: (.*)$/gm)].map(([, data = ""]) => JSON.parse(data)) };
    } catch (error) {
      if (error instanceof Problem) return { problem: error.code, detail: error.detail };
      throw error;
    }
  }
}

/** The event feed never ends, so it is read up to its last cursor. */
function readStream(start: (sink: Writable) => unknown, last: string): Promise<string> {
  let text = "";
  const sink = new Writable({
    write(chunk, _, done) {
      text += chunk;
      done();
      if (text.includes(last)) sink.end();
    },
  });
  start(sink);
  return new Promise((resolve) => sink.once("close", () => resolve(text)));
}
