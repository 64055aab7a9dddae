import { DAY, HOUR, must, toId } from "@touchmark/core";
import { type ChainCertificate, storeKey } from "@touchmark/engine";
import { describe, expect, test } from "vitest";
import { disclosureIdOf } from "../../../src/modules/channels/disclosure-keys.ts";
import { disclosedFiles, disclosures } from "../../../src/modules/channels/records.ts";
import { files } from "../../../src/records/files.ts";
import { publicUnits, units } from "../../../src/records/units.ts";
import { validatorSetOf } from "../../support/foreign-chain.ts";
import { digestOf } from "../../support/parties.ts";
import { idIn } from "../certification/world.ts";
import { later } from "../identity/world.ts";
import { ChannelFixture, type LinkFixture, MainFixture, UNIT, UNIT_ENTRY } from "./channel-fixture.ts";

describe.each<[string, () => LinkFixture]>([
  ["the main chain", () => new MainFixture()],
  ["a channel", () => new ChannelFixture()],
])("anchors on %s", (_, create) => {
  test("H-5 the height only grows, and the time is the block's, limited to the current time", () => {
    const it = create();
    it.ledger.wait(HOUR);
    const past = later(it.ledger, 0n);
    it.mustSend("Cy", it.ops.anchor({ height: 7, time: past }));
    expect(it.anchor).toMatchObject({ height: 7, time: past });
    expect([6, 7].map((height) => it.relay(it.ops.anchor({ height })))).toEqual([
      "ANCHOR_NOT_NEW",
      "ANCHOR_NOT_NEW",
    ]);
    it.mustSend("Cy", it.ops.anchor({ time: later(it.ledger, DAY) }));
    expect(it.anchor).toMatchObject({ height: 8, time: it.ledger.now });
  });

  test("H-5 H-6 after validator set changes, only the new set signs, from its first epoch on", () => {
    const it = create();
    const stale = it.ops.anchor({ epoch: 9 });
    const second = it.ops.change(["v6"], { validators: ["v5"], epoch: 4 });
    it.mustSend("Cy", it.ops.follow(it.ops.change(["v5"]), second));
    expect(it.anchor).toMatchObject({ epoch: 5, validators: validatorSetOf(["v6"]) });
    const codes = [stale, it.ops.anchor({ epoch: 4 }), it.ops.anchor({ epoch: 6 })].map((op) => it.relay(op));
    expect(codes).toEqual(["CERTIFICATE_INVALID", "CERTIFICATE_INVALID", "ok"]);
  });

  test("H-5 a change must be the signed one, must change the set, and cannot be replayed", () => {
    const it = create();
    const first = ["v1", "v2", "v3", "v4"].slice(0, it.anchor.validators.length);
    const away = it.ops.change(["v5"]);
    expect(it.relay(it.ops.follow({ ...away, validators: validatorSetOf(["v6"]) }))).toBe(
      "CERTIFICATE_INVALID",
    );
    expect(it.relay(it.ops.follow(it.ops.change(["v5"], { validators: ["v5"] })))).toBe(
      "CERTIFICATE_INVALID",
    );
    expect(it.relay(it.ops.follow(it.ops.change(first)))).toBe("ANCHOR_NOT_NEW");
    it.mustSend("Cy", it.ops.follow(away));
    it.mustSend("Cy", it.ops.follow(it.ops.change(first)));
    expect(it.relay(it.ops.follow(away))).toBe("CERTIFICATE_INVALID");
  });

  test("H-6 a certificate of another chain, with a changed root or with a repeated signer is refused", () => {
    const it = create();
    const op = it.ops.anchor();
    const { certificate } = op.update;
    const forged: readonly ChainCertificate[] = [
      it.ops.block({ chainId: "other-0123456789abcdef" }).certificate,
      { ...certificate, stateRoot: digestOf("another state") },
      { ...certificate, signers: certificate.signers.map(() => must(certificate.signers[0], "a signer")) },
    ];
    for (const other of forged)
      expect(it.relay({ ...op, update: { ...op.update, certificate: other } })).toBe("CERTIFICATE_INVALID");
    it.mustSend("Cy", op);
  });
});

test("H-6 L-9 each signature of a certificate costs quota, even if the operation is refused", () => {
  const it = new MainFixture();
  const costs = [["v1"], ["v1", "v2"]].map((signers) => {
    expect(it.relay(it.ops.anchor({ signers, chainId: "other" }))).toBe("CERTIFICATE_INVALID");
    return it.ledger.lastCost;
  });
  expect(costs).toEqual([4, 7]);
});

describe("disclosure", () => {
  const disclosed = (it: MainFixture) =>
    it.ledger.view.get(disclosures, disclosureIdOf(it.ledger.chain, it.id, UNIT));

  test("H-15 a disclosure names only the members that signed, and does not become a main-chain unit", () => {
    const it = new MainFixture();
    it.mustSend("Moe", it.joinOp("Moe", "v3"));
    it.changeValidators("v1", "v2", "v3", "v4");
    it.mustSend("Max", it.ops.disclose(UNIT, UNIT_ENTRY, { signers: ["v1", "v3", "v4"] }));
    expect(disclosed(it)).toMatchObject({ value: UNIT_ENTRY, height: 1, by: it.account("Max") });
    expect(new Set(disclosed(it)?.signers)).toEqual(new Set([it.account("Mia"), it.account("Moe")]));
    expect([it.ledger.view.get(units, UNIT.id), it.ledger.view.get(publicUnits, UNIT.id)]).toEqual([
      undefined,
      undefined,
    ]);
  });

  test("H-15 only a proof from a greater height replaces a disclosure", () => {
    const it = new MainFixture();
    const codes = [5, 5, 4, 6].map((height) =>
      it.code("Mia", it.ops.disclose(UNIT, Uint8Array.of(height), { height })),
    );
    expect(codes).toEqual(["ok", "DUPLICATE", "DUPLICATE", "ok"]);
    expect(disclosed(it)?.value).toEqual(Uint8Array.of(6));
  });

  test("H-15 the proof binds the value, the subject and the public keyspace", () => {
    const it = new MainFixture();
    const op = it.ops.disclose(UNIT, UNIT_ENTRY);
    const key = storeKey(units, UNIT.id);
    const { certificate, prove } = it.ops.block({ entries: [{ key, value: UNIT_ENTRY }] });
    const forged = [
      { ...op, value: Uint8Array.of(9) },
      { ...op, subject: { kind: "lot", id: toId("lot", UNIT.id) } as const },
      { ...op, certificate, proof: prove(key) },
    ];
    for (const other of forged) expect(it.code("Mia", other)).toBe("STATE_PROOF_INVALID");
  });

  test("H-15 a disclosure can publish only an unencrypted file of the sender", () => {
    const it = new MainFixture();
    const register = {
      kind: "file.register",
      size: 9,
      mediaType: "text/plain",
      digest: digestOf("proofs"),
    } as const;
    const receipt = it.ledger.send("Mia", { ...register, encryption: undefined });
    const file = idIn(receipt, "file.registered", "file", "file");
    const op = { ...it.ops.disclose(UNIT, UNIT_ENTRY), file };
    const record = must(it.ledger.view.get(files, file), "the file");
    it.ledger.plant(files, file, { ...record, plainDigest: digestOf("secret") });
    expect(it.code("Mia", op)).toBe("WRONG_STATUS");
    it.ledger.plant(files, file, record);
    expect([it.code("Max", op), it.code("Mia", op)]).toEqual(["NOT_YOURS", "ok"]);
    expect([disclosed(it)?.file, it.ledger.view.get(disclosedFiles, file)]).toEqual([
      { id: file, digest: register.digest },
      true,
    ]);
  });

  test("H-15 two channels disclose the same unit id under different ids", () => {
    const { ledger, id } = new MainFixture();
    const other = toId("chan", UNIT.id);
    expect(disclosureIdOf(ledger.chain, id, UNIT)).not.toEqual(disclosureIdOf(ledger.chain, other, UNIT));
  });
});
