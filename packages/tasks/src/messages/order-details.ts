/** The typed messages of an order: the delivery address (MS-9), the buyer's own part and the shipment. */

import { ApiError, InputError } from "@touchmark/client";
import {
  type Digest,
  digestSchema,
  encode,
  equalBytes,
  type Id,
  isRejection,
  portableHasher,
  tuple,
  validate,
} from "@touchmark/core";
import { type Order, orderOutcomes, orders } from "@touchmark/state";
import type { TaskClient } from "../runtime/client.ts";
import type { Run } from "../runtime/run.ts";
import { addressFields, destinationFields, type MessageBody, SALT_BYTES, trackingLink } from "./content.ts";
import { isAuthorConfirmed, type Message, requireValidBody } from "./envelopes.ts";
import { serverAccountOf } from "./keys.ts";
import {
  listEnvelopes,
  openEnvelopes,
  postMessage,
  readMessages,
  sealOnce,
  storeEnvelope,
  unverifiedBodies,
} from "./mailbox.ts";

export interface Destination {
  readonly town: string;
  /** ISO 3166-1 alpha-2 code. */
  readonly country: string;
}

export interface DeliveryAddress extends Destination {
  readonly name: string;
  /** It may have several lines. */
  readonly street: string;
  readonly postcode: string;
  readonly phone?: string | undefined;
}

export type AddressReading =
  /** The address matches the order's digest. */
  | ({ readonly status: "complete"; readonly address: DeliveryAddress } & Destination)
  /** The town matches the order's digest. Nodes hold back the rest until the order has been accepted. */
  | ({ readonly status: "withheld" } & Destination)
  /** The buyer has not sent the address, or the node does not have it. */
  | { readonly status: "missing" }
  /** The buyer sent an address or a town that the order does not commit to. */
  | { readonly status: "mismatch" };

export interface Tracking {
  readonly carrier: string;
  /** Empty if the carrier gives none. */
  readonly number: string;
  /** An HTTPS address. */
  readonly link?: string | undefined;
}

/** What the buyer's client measured, in millimetres. The maker should measure the file itself. */
export interface PartDetails {
  readonly fileName: string;
  /** The unit of the file's coordinates. */
  readonly unit: string;
  readonly size: readonly [number, number, number];
  readonly volume: number;
  readonly surface: number;
  readonly isWatertight: boolean;
}

type BodyOf<Kind> = Extract<MessageBody, { readonly kind: Kind }>;

const saltedAddress = tuple(addressFields);
const committedDestination = tuple({ ...destinationFields, rest: digestSchema });

export function newAddressSalt(): Uint8Array {
  return crypto.getRandomValues(new Uint8Array(SALT_BYTES));
}

function addressBody(given: DeliveryAddress, salt: Uint8Array): BodyOf<"address"> {
  const { name, street, postcode, town, country, phone } = given;
  const address = { name, street, postcode, town, country, phone: phone || undefined };
  const body = { kind: "address", address, salt } as const;
  requireValidBody(body);
  return body;
}

function destinationOf({ address, salt }: BodyOf<"address">): BodyOf<"destination"> {
  const rest = portableHasher.sha256(encode(saltedAddress, { address, salt }));
  return { kind: "destination", town: address.town, country: address.country, rest };
}

function digestOf({ town, country, rest }: BodyOf<"destination">): Digest {
  return portableHasher.sha256(encode(committedDestination, { town, country, rest }));
}

/** MS-9: the digest that the order holds. `salt` has 32 random bytes. Throws if the address is invalid. */
export function addressDigest(address: DeliveryAddress, salt: Uint8Array): Digest {
  return digestOf(destinationOf(addressBody(address, salt)));
}

/** Whether the order commits to this address or destination. */
export function matchesOrder(body: BodyOf<"address" | "destination">, { purchase }: Order): boolean {
  const destination = body.kind === "address" ? destinationOf(body) : body;
  return (
    destination.country === purchase?.country && equalBytes(digestOf(destination), purchase.addressDigest)
  );
}

/** Sends the address to the maker of an order that has been placed. A repeated call sends nothing twice. */
export async function sendAddress(
  client: TaskClient,
  order: Id<"ordr">,
  address: DeliveryAddress,
  salt: Uint8Array,
): Promise<void> {
  const record = await client.require(orders, order);
  const body = addressBody(address, salt);
  if (!matchesOrder(body, record)) {
    throw new InputError("the order was placed for another address", "Send the address of the order.");
  }
  const sent = await readMessages(client, { kinds: ["address"], id: order });
  // The town comes second, so a maker that sees it can expect the address.
  for (const part of [body, destinationOf(body)]) {
    const isSent = sent.some(({ body: it }) => it.kind === part.kind && matchesOrder(it, record));
    const topic = { kind: "address", id: order, isFull: part.kind === "address" } as const;
    if (!isSent) await postMessage(client, { topic, to: record.terms.maker, body: part });
  }
}

/** Like `sendAddress`. A managed account cannot read what it has sent, so the run records it. */
export async function sendAddressAsManaged(
  client: TaskClient,
  run: Run,
  order: Id<"ordr">,
  address: DeliveryAddress,
  salt: Uint8Array,
): Promise<void> {
  const { terms } = await client.require(orders, order);
  const full = addressBody(address, salt);
  for (const body of [full, destinationOf(full)]) {
    const topic = { kind: "address", id: order, isFull: body.kind === "address" } as const;
    const draft = { topic, to: terms.maker, body };
    const sealed = await sealOnce(client, run, `${body.kind} envelope`, draft);
    await run.remember(`${body.kind} sent`, async () => {
      await storeEnvelope(client, sealed).catch(async (error: unknown) => {
        // The envelope of an earlier attempt can be too old, or be signed with a key that has expired.
        if (!(error instanceof ApiError && ["MESSAGE_TIME", "MESSAGE_SIGNATURE"].includes(error.code))) {
          throw error;
        }
        await postMessage(client, draft);
      });
      return Uint8Array.of(1);
    });
  }
}

async function bodiesFrom(client: TaskClient, messages: readonly Message[], sender: Id<"acct">) {
  const bodies: MessageBody[] = [];
  for (const { header, body } of messages) {
    if (equalBytes(header.from, sender) && (await isAuthorConfirmed(client, header))) bodies.push(body);
  }
  return bodies;
}

/** The delivery address, for the order's buyer or maker. Only what the order's digest commits to is returned. */
export async function readAddress(client: TaskClient, order: Id<"ordr">): Promise<AddressReading> {
  const record = await client.require(orders, order);
  if (
    (await serverAccountOf(client)) !== undefined &&
    (await client.get(orderOutcomes, order)) !== undefined
  ) {
    throw new InputError(
      "the order has ended, so a server can no longer read its address",
      "Read it in the web app, or with the company's key.",
      "WRONG_STATUS",
    );
  }
  const envelopes = await listEnvelopes(client, { kinds: ["address"], id: order }, true);
  // The digest authenticates a match from any sender. Only the buyer's own messages can be a mismatch.
  const matching = (await unverifiedBodies(client, envelopes)).flatMap((body) =>
    (body.kind === "address" || body.kind === "destination") && matchesOrder(body, record) ? [body] : [],
  );
  const { address } = matching.find((it) => it.kind === "address") ?? {};
  if (address !== undefined) {
    return { status: "complete", address, town: address.town, country: address.country };
  }
  const destination = matching.find((it) => it.kind === "destination");
  const messages = await openEnvelopes(client, envelopes, await client.me());
  const sent = await bodiesFrom(client, messages, record.terms.buyer);
  if (sent.some((it) => it.kind === "address" || destination === undefined)) return { status: "mismatch" };
  const isWaiting =
    record.committedAt === undefined &&
    envelopes.some(({ header: { topic } }) => topic.kind === "address" && topic.isFull);
  return destination !== undefined && isWaiting
    ? { status: "withheld", town: destination.town, country: destination.country }
    : { status: "missing" };
}

async function sentBy(client: TaskClient, order: Id<"ordr">, party: "buyer" | "maker") {
  const { terms } = await client.require(orders, order);
  return await bodiesFrom(client, await readMessages(client, { kinds: ["order"], id: order }), terms[party]);
}

/** A recipient that has blocked the sender must not be able to fail the sender's task. */
async function sendDetails(
  client: TaskClient,
  order: Id<"ordr">,
  party: "buyer" | "maker",
  body: MessageBody,
) {
  const { terms } = await client.require(orders, order);
  try {
    await postMessage(client, { topic: { kind: "order", id: order }, to: terms[party], body });
  } catch (error) {
    if (!(error instanceof ApiError && error.code === "MESSAGE_BLOCKED")) throw error;
    client.warn(`The ${party} has blocked your messages, so the ${body.kind} details were not sent.`);
  }
}

/** Throws if a field is invalid. Call it before the transaction that ships the order. */
export function trackingBody({ carrier, number, link }: Tracking): BodyOf<"tracking"> {
  if (link && isRejection(validate(trackingLink, link))) {
    throw new InputError(
      "the tracking link is invalid",
      "Enter the whole link, starting with https://, or leave it out.",
    );
  }
  const body = { kind: "tracking", carrier, number, link: link || undefined } as const;
  requireValidBody(body);
  return body;
}

/** Sends the shipment's details to the buyer, unless they are the latest that the maker has sent. */
export async function sendTracking(client: TaskClient, order: Id<"ordr">, tracking: Tracking): Promise<void> {
  const body = trackingBody(tracking);
  const last = await readTracking(client, order);
  if (last?.carrier === body.carrier && last.number === body.number && last.link === body.link) return;
  await sendDetails(client, order, "buyer", body);
}

/** The latest details from the maker. */
export async function readTracking(client: TaskClient, order: Id<"ordr">): Promise<Tracking | undefined> {
  const body = (await sentBy(client, order, "maker")).findLast((it) => it.kind === "tracking");
  return body && { carrier: body.carrier, number: body.number, link: body.link };
}

/** Sends the details of the buyer's own part to the maker, once. */
export async function sendPartDetails(
  client: TaskClient,
  order: Id<"ordr">,
  part: PartDetails,
): Promise<void> {
  if ((await readPartDetails(client, order)) !== undefined) return;
  const { fileName, unit, size, volume, surface, isWatertight } = part;
  const measured = { size: size.map(String), volume: `${volume}`, surface: `${surface}` };
  await sendDetails(client, order, "maker", { kind: "part", fileName, unit, ...measured, isWatertight });
}

/** The first details from the buyer. Later ones are ignored, because the price was based on these. */
export async function readPartDetails(
  client: TaskClient,
  order: Id<"ordr">,
): Promise<PartDetails | undefined> {
  const body = (await sentBy(client, order, "buyer")).find((it) => it.kind === "part");
  if (body === undefined) return undefined;
  const { fileName, unit, isWatertight } = body;
  const [x = 0, y = 0, z = 0] = body.size.map(Number);
  const volume = Number(body.volume);
  const surface = Number(body.surface);
  return { fileName, unit, size: [x, y, z], volume, surface, isWatertight };
}
