import { type ShareResponse, shareResponse } from "@touchmark/api";
import { newEncryptionKeyPair, receiveShare, splitKey } from "@touchmark/client/files";
import {
  addNanos,
  bytesToKey,
  compareBytes,
  Epoch,
  encode,
  Height,
  type IdKind,
  MILLISECOND,
  MINUTE,
  must,
  Nanos,
  toId,
  ZERO_DIGEST,
} from "@touchmark/core";
import {
  decodeStored,
  type FileRecord,
  type FileRequest,
  fileCustody,
  fileRequests,
  files,
  type Keyspace,
  SINGLETON_KEY,
  storeKey,
  validatorSet,
  validators,
  viewOf,
} from "@touchmark/state";
import { expect, test } from "vitest";
import { keyOf } from "../../../node/test/p2p/nodes.ts";
import { createShareRelay } from "../../src/api/custody.ts";
import { RELAYS_PER_PEER_MAX, shareRequest } from "../../src/custody/share-relay.ts";

const idOf = <Kind extends IdKind>(kind: Kind, fill: number) => toId(kind, new Uint8Array(20).fill(fill));
const [OWN, OTHER, REGISTRANT] = [idOf("acct", 1), idOf("acct", 2), idOf("acct", 3)];
const [FILE, REQUEST] = [idOf("file", 1), idOf("freq", 1)];
const minutesFromNow = (minutes: number) =>
  Nanos.of(BigInt(Date.now()) * MILLISECOND + BigInt(minutes) * MINUTE);

/** A node of OWN, with a file whose other custodian runs validator 2. The node has rotated its key since. */
async function custodianNode() {
  const entries = new Map<string, Uint8Array>();
  const put = <K, V>(space: Keyspace<K, V>, id: K, value: V) =>
    entries.set(bytesToKey(storeKey(space, id)), encode(space.value, value));
  const [key, recipient] = [newEncryptionKeyPair(), newEncryptionKeyPair()];
  const binding = { chainId: "chain", registrant: REGISTRANT, digest: ZERO_DIGEST };
  const keys = [key.publicKey, newEncryptionKeyPair().publicKey];
  const shares = await splitKey(newEncryptionKeyPair(), binding, { keys, threshold: 2 });
  const at = minutesFromNow(-20);
  const file: FileRecord = {
    ...{
      registrant: REGISTRANT,
      size: 1,
      digest: ZERO_DIGEST,
      mediaType: "model/stl",
      plainDigest: ZERO_DIGEST,
    },
    ...{ attachedTo: undefined, registeredAt: at },
    status: "LIVE",
  };
  const request: FileRequest = {
    ...{
      file: FILE,
      requester: REGISTRANT,
      machine: undefined,
      recipient: recipient.publicKey,
      at,
      statusAt: at,
    },
    ...{ until: minutesFromNow(10), fee: undefined, hold: undefined, challenge: undefined },
    reason: { kind: "owner" },
    isMachineOnly: false,
    status: "OPEN",
  };
  put(files, FILE, file);
  put(fileRequests, REQUEST, request);
  const held = shares.map((it, index) => ({ ...it, custodian: index === 0 ? OWN : OTHER }));
  put(fileCustody, FILE, {
    threshold: 2,
    shares: held,
    ownerCopies: [{ key: keyOf(3), encrypted: keyOf(3) }],
    sharedAt: at,
  });
  const members = [1, 2].map(keyOf).sort(compareBytes);
  put(validatorSet, SINGLETON_KEY, { epoch: Epoch.of(0), current: members, members });
  const unset = { since: at, runsSince: undefined, replaces: undefined, suspendedAt: undefined };
  put(validators, keyOf(1), { ...unset, participant: OWN, status: "ACTIVE" });
  put(validators, keyOf(2), { ...unset, participant: OTHER, status: "ACTIVE" });
  const finality = {
    finalHeight: 7,
    horizon: at,
    waitForHeight: (height: Height) => Promise.resolve(height <= finality.finalHeight),
  };
  const calls: { readonly to: Uint8Array; readonly respond: (bytes: Uint8Array | undefined) => void }[] = [];
  const relay = createShareRelay({
    chainId: "chain",
    keys: [key, newEncryptionKeyPair()],
    chain: { view: viewOf({ get: (it) => entries.get(bytesToKey(it)) }), height: Height.of(7) },
    finality,
    link: { requestPeer: (to) => new Promise((respond) => calls.push({ to, respond })) },
  });
  const release = { binding, share: must(shares[0], "share"), recipient: recipient.publicKey };
  /** What the recipient gets when a peer relays its request to this node. */
  async function outcome(as = release): Promise<string> {
    const bytes = await relay.serve(encode(shareRequest, { request: REQUEST, custodian: OWN }));
    return (await receiveShare(recipient, as, bytes ? [decodeStored(shareResponse, bytes, "response")] : []))
      .kind;
  }
  return { put, file, request, release, finality, calls, relay, outcome };
}

/** Lets the relay reach its peer calls. */
const settle = () => new Promise((resolve) => setImmediate(resolve));

test("N-193 F-5 a custodian releases a share under an earlier key, but only once the request is final", async () => {
  const { finality, outcome } = await custodianNode();
  finality.finalHeight = 6;
  expect(await outcome()).toBe("missing");
  finality.finalHeight = 7;
  expect(await outcome()).toBe("valid");
});

test("N-193 a lagging custodian does not respond to a request that has expired by its own clock", async () => {
  const { put, request, outcome } = await custodianNode();
  expect(await outcome()).toBe("valid");
  put(fileRequests, REQUEST, { ...request, until: minutesFromNow(-5) });
  expect(await outcome()).toBe("missing");
});

test("N-193 a custodian with a slow clock does not respond to a request that has expired in consensus time", async () => {
  const { finality, request, outcome } = await custodianNode();
  finality.horizon = addNanos(request.until, MINUTE);
  expect(await outcome()).toBe("missing");
});

test("N-193 F-4 a custodian declines a request for a record that copies another registrant's shares", async () => {
  const { put, file, release, outcome } = await custodianNode();
  put(files, FILE, { ...file, registrant: OTHER });
  expect(await outcome({ ...release, binding: { ...release.binding, registrant: OTHER } })).toBe("declined");
});

test("N-193 F-11 attack: a request that is still open does not get the key of the file's new bytes", async () => {
  const { put, file, request, outcome } = await custodianNode();
  put(files, FILE, { ...file, registeredAt: addNanos(request.at, MINUTE) });
  expect(await outcome()).toBe("missing");
});

test("N-195 a peer's malformed, unknown or misdirected request gets no response and is not forwarded", async () => {
  const { relay, calls } = await custodianNode();
  const bodies = [
    Uint8Array.of(1),
    encode(shareRequest, { request: idOf("freq", 9), custodian: OWN }),
    encode(shareRequest, { request: REQUEST, custodian: OTHER }),
  ];
  for (const body of bodies) expect(await relay.serve(body)).toBeUndefined();
  expect(calls).toEqual([]);
});

test("N-195 a relay asks only the custodian's node, once for identical requests, and drops malformed responses", async () => {
  const { relay, calls } = await custodianNode();
  const response: ShareResponse = { share: Uint8Array.of(1), tag: new Uint8Array(32) };
  const both = Promise.all([relay.collect(REQUEST, OTHER), relay.collect(REQUEST, OTHER)]);
  await settle();
  expect(calls.map((it) => it.to)).toEqual([keyOf(2)]);
  calls[0]?.respond(encode(shareResponse, response));
  expect(await both).toEqual([[response], [response]]);
  const later = relay.collect(REQUEST, OTHER);
  await settle();
  calls[1]?.respond(new Uint8Array(100_000));
  expect(await later).toEqual([]);
});

test("N-195 a silent custodian holds a bounded number of calls, and does not delay the relay's own share", async () => {
  const { relay, calls } = await custodianNode();
  for (let i = 0; i < 20; i++) void relay.collect(idOf("freq", 10 + i), OTHER);
  expect(await relay.collect(REQUEST, OWN)).toHaveLength(1);
  expect(calls).toHaveLength(RELAYS_PER_PEER_MAX);
});
