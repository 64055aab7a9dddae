import { encode, must, utf8ToBytes } from "@touchmark/core";
import { expect, onTestFinished, test } from "vitest";
import { faultOfRejection } from "../../src/p2p/peer-score.ts";
import type { WireChange } from "../../src/p2p/wire-versions.ts";
import { makeNode } from "./libp2p-nodes.ts";
import { keyOf, signerOf, until } from "./nodes.ts";
import { decodeHandshake, framed, handshakeMessage, makeHello, RawPeer } from "./raw-peer.ts";

const textOf = (bytes: Uint8Array) => new TextDecoder().decode(bytes);

/** Each frame names its kind and its version. Version 1 lacks the frame "new". */
function changeTo(version: number): WireChange {
  const convert = (from: number, to: number) => (kind: string, bytes: Uint8Array) =>
    utf8ToBytes(textOf(bytes).replace(`${kind} ${from}`, `${kind} ${to}`));
  return {
    upgrade: convert(version - 1, version),
    downgrade: (kind, bytes) =>
      version === 2 && textOf(bytes) === "new" ? undefined : convert(version, version - 1)(kind, bytes),
  };
}

/** Starts node `n`, which accepts node 1. */
async function start(n: number, oldest: number, ...later: readonly number[]) {
  const created = makeNode(n, { wire: { oldest, changes: later.map(changeTo) } });
  onTestFinished(() => created.transport.close());
  await created.transport.start(created.node);
  created.transport.admit([{ key: keyOf(1), addresses: [] }]);
  return { ...created, key: keyOf(n), addresses: created.transport.addresses };
}

async function rawPeer(): Promise<RawPeer> {
  const peer = await RawPeer.open(200);
  onTestFinished(() => peer.close());
  return peer;
}

test("N-1040 N-1041 each peer gets frames, requests and responses in the highest common version", async () => {
  const own = await start(1, 1, 2, 3);
  const peers = [await start(2, 1), await start(3, 1, 2), await start(4, 3)];
  own.transport.admit(peers);
  await until(() => own.transport.peers.length === peers.length);
  expect(own.transport.peers.map((it) => it.wireVersion)).toEqual([1, 2, 3]);
  for (const [i, peer] of peers.entries()) {
    expect(peer.transport.peers).toMatchObject([{ wireVersion: i + 1 }]);
    for (const [from, sent, to, received] of [
      [own, 3, peer, i + 1],
      [peer, i + 1, own, 3],
    ] as const) {
      from.transport.send(to.key, "consensus", utf8ToBytes(`consensus ${sent}`));
      await until(() => to.node.received.length > 0);
      expect(to.node.received.splice(0).map((it) => textOf(it.bytes))).toEqual([`consensus ${received}`]);
      to.node.respond = (_from, _name, body) =>
        Promise.resolve(utf8ToBytes(`response:echo ${received} to ${textOf(body)}`));
      const response = await from.transport.request(
        to.key,
        "echo",
        utf8ToBytes(`request:echo ${sent}`),
        60_000,
      );
      expect(textOf(response)).toBe(`response:echo ${sent} to request:echo ${received}`);
    }
  }
  expect(peers.map((it) => own.transport.send(it.key, "content", utf8ToBytes("new")))).toEqual([
    false,
    true,
    true,
  ]);
});

test("N-1040 without a common version, both nodes name the one to upgrade, and neither is penalised", async () => {
  const [older, newer] = [await start(1, 1), await start(2, 2, 3)];
  older.transport.admit([newer]);
  await until(() => older.rejections.length > 0 && newer.rejections.length > 0);
  expect([older, newer].map((it) => it.transport.absentPeers[0]?.failure)).toEqual([
    "WRONG_VERSION: the peer speaks wire versions 2 to 3 and this node speaks version 1, so this node needs an upgrade",
    "WRONG_VERSION: the peer speaks wire version 1 and this node speaks versions 2 to 3, so the peer needs an upgrade",
  ]);
  for (const { code } of [...older.rejections, ...newer.rejections])
    expect(faultOfRejection(code)).toBeUndefined();
});

test("N-1040 a later release's hello is accepted, but not with an altered range or extension", async () => {
  const [{ addresses, transport }, peer] = [await start(2, 1, 2), await rawPeer()];
  const at = must(addresses[0], "an address");
  const later = { versions: { min: 1, max: 9 }, extension: new Uint8Array(1_024) };
  for (const change of [{ versions: { min: 1, max: 1 } }, { extension: new Uint8Array() }]) {
    const connection = await peer.dial(at);
    const signed = decodeHandshake(makeHello(signerOf(1), peer.id, `${connection.remotePeer}`, later));
    if (typeof signed === "string" || signed.kind !== "hello") throw new Error("expected a hello");
    const altered = encode(handshakeMessage, { kind: "hello", hello: { ...signed.hello, ...change } });
    expect((await peer.sendHandshake(connection, "consensus", altered)).response).toBe("BAD_SIGNATURE");
  }
  await peer.join(at, signerOf(1), later);
  expect(transport.peers).toMatchObject([{ wireVersion: 2 }]);
});

test("N-1040 a later release's rejection code does not count as a malformed message", async () => {
  const [{ transport, rejections }, peer] = [await start(1, 1), await rawPeer()];
  await peer.node.handle("/touchmark/stream/consensus/1", (stream) => {
    stream.send(framed(encode(handshakeMessage, { kind: "rejection", code: 200 })));
  });
  transport.admit([{ key: keyOf(2), addresses: [peer.address] }]);
  await until(() => rejections.length > 0);
  expect(rejections[0]).toMatchObject({ code: "UNKNOWN_REASON", by: "them" });
});
