import { ZERO_DIGEST } from "@touchmark/core";
import { expect, test } from "vitest";
import { anchor } from "../../../src/modules/channels/anchoring.ts";
import { validatorSetOf } from "../../support/foreign-chain.ts";
import { sessionGrant } from "../identity/world.ts";
import { ChannelFixture, MainFixture } from "./channel-fixture.ts";

const NEXT = ["v5", "v6"];

function membersOf(it: ChannelFixture): readonly string[] {
  return ["Reg", "Reg2", "Cert", "Cert2"].filter((name) =>
    it.link.members.some(({ participant }) => `${participant}` === `${it.ledger.id(name)}`),
  );
}

test("K-7 a channel follows a manifest only after more than two thirds of its members have sent it", () => {
  const it = new ChannelFixture();
  const [first = "", second = "", third = ""] = membersOf(it);
  const follow = it.ops.follow(it.ops.recovery(NEXT, { height: 50 }));
  const fromNewSet = () => it.relay(it.ops.anchor({ height: 51, epoch: 1, validators: NEXT }));
  for (const member of [first, first, second]) it.mustSend(member, follow);
  it.mustSend(third, it.ops.follow(it.ops.recovery(["v6"], { height: 50 })));
  expect(fromNewSet()).toBe("CERTIFICATE_INVALID");
  it.mustSend(third, follow);
  expect(it.anchor.validators).toEqual(validatorSetOf(NEXT));
  expect(fromNewSet()).toBe("ok");
  expect(it.code(first, follow)).toBe("ANCHOR_NOT_NEW");
});

test("K-7 a channel refuses a manifest that omits a block from which it has accepted a deposit", () => {
  const it = new ChannelFixture();
  it.mustSend("Cy", it.ops.receive(9, it.incoming("Reg", 5), { height: 50 }));
  const codes = [50, 51].map((height) => it.code("Reg", it.ops.follow(it.ops.recovery(NEXT, { height }))));
  expect(codes).toEqual(["RECOVERY_CONFLICT", "ok"]);
});

test("K-7 a channel refuses a manifest whose parent replaces a block from which it has accepted a deposit", () => {
  const it = new ChannelFixture();
  it.mustSend("Cy", it.ops.receive(9, it.incoming("Reg", 5), { height: 50, blockHash: ZERO_DIGEST }));
  expect(it.code("Reg", it.ops.follow(it.ops.recovery(NEXT, { height: 51 })))).toBe("RECOVERY_CONFLICT");
});

test("K-7 confirmations of two manifests with the same next validators are counted separately", () => {
  const it = new ChannelFixture();
  const { validators } = it.anchor;
  for (const [i, member] of membersOf(it).entries())
    it.mustSend(member, it.ops.follow(it.ops.recovery(NEXT, { height: 50 + (i % 2) })));
  expect(it.anchor.validators).toEqual(validators);
});

test("K-7 a member's session key cannot confirm a manifest", () => {
  const it = new ChannelFixture();
  it.mustSend("Reg", {
    ...sessionGrant(it.ledger, it.ledger.id("Reg"), "relayer"),
    ops: [anchor.number],
    limits: [],
  });
  expect(it.code("relayer", it.ops.anchor({ height: 49 }))).toBe("ok");
  expect(it.code("relayer", it.ops.follow(it.ops.recovery(NEXT, { height: 50 })))).toBe("NOT_PERMITTED");
});

test("K-7 after the first confirmation, a channel accepts nothing that the replaced keys sign, at any height", () => {
  const it = new ChannelFixture();
  it.mustSend("Reg", it.ops.follow(it.ops.recovery(NEXT, { height: 50 })));
  const codes = [50, 49, 48].map((height) => it.relay(it.ops.receive(9, it.incoming("Reg", 5), { height })));
  const { certificate } = it.ops.block({ height: 48, next: ["v6"] });
  codes.push(it.relay(it.ops.follow({ certificate, validators: validatorSetOf(["v6"]) })));
  expect(codes).toEqual(Array(4).fill("CERTIFICATE_INVALID"));
});

test("K-7 a manifest's state proves no deposit, and the main chain follows no channel's manifest", () => {
  const it = new ChannelFixture();
  const receive = it.ops.receive(9, it.incoming("Reg", 5), { next: NEXT });
  const entries = [it.ops.sentEntry(9, receive.transfer)];
  const { certificate } = it.ops.recovery(NEXT, { entries });
  expect([it.relay({ ...receive, certificate }), it.relay(receive)]).toEqual(["CERTIFICATE_INVALID", "ok"]);
  const main = new MainFixture();
  expect(main.code("Mia", main.ops.follow(main.ops.recovery(NEXT)))).toBe("CERTIFICATE_INVALID");
});

test("H-5 a certificate that does not end its epoch is no set change", () => {
  const it = new MainFixture();
  const { certificate } = it.ops.block();
  expect(it.relay(it.ops.follow({ certificate, validators: validatorSetOf(NEXT) }))).toBe(
    "CERTIFICATE_INVALID",
  );
});
