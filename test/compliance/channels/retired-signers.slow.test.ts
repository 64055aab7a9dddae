/** A disclosure file after the validators of the main chain or of the channel have been replaced. */

import { ClientError } from "@touchmark/client";
import {
  disclosureProofToJson,
  parseDisclosureProof,
  reportOf,
  verifyDisclosureProof,
  type WitnessSource,
  withCurrentStatus,
  withSharedStore,
} from "@touchmark/client/light";
import { type Json, must } from "@touchmark/core";
import { expect, test } from "vitest";
import { validatorsNamed } from "../../support/certified-ledger.ts";
import { DisclosureFixture } from "../../support/channels/disclosure-fixture.ts";
import { NATIVE_CRYPTO } from "../../support/memory-chain.ts";

const WITNESSES = { urls: ["https://withholds", "https://b", "https://c"], quorum: 2 };

function fileOfNewUnit(fixture: DisclosureFixture): Promise<Json> {
  return fixture.proofFile({ subject: { kind: "unit", id: fixture.channel.sealed().unit } });
}

/** The reader has seen the main chain's current set. The first witness reports blocks, but proves no entry. */
async function open({ main }: DisclosureFixture, json: Json) {
  const witnessAt = (url: string): WitnessSource => ({
    url,
    setChanges: (from) => main.setChanges(from),
    proof: (key) =>
      url === "https://withholds" ? Promise.reject(new ClientError("NODE_TIMEOUT", url)) : main.proof(key),
    blocks: (height) => Promise.resolve([{ ...must(main.certificateAt(height), "a block"), isFinal: true }]),
  });

  main.block();
  const light = main.lightClient();
  await light.readHead();

  const trusted = withSharedStore({ ...light.trusted, witnesses: WITNESSES });
  const options = { ...NATIVE_CRYPTO, now: () => main.clock.nowMs, witnessAt };
  return await verifyDisclosureProof(trusted, json, options);
}

async function verify(fixture: DisclosureFixture, json: Json) {
  return reportOf(await open(fixture, json));
}

test("N-163 attack: a channel's retired keys cannot pair a new record with a genuine old state of the main chain", async () => {
  const fixture = new DisclosureFixture();
  const old = parseDisclosureProof(await fileOfNewUnit(fixture));
  const invented = parseDisclosureProof(await fileOfNewUnit(fixture));
  const forged = disclosureProofToJson({ ...invented, main: old.main });

  fixture.changeValidators(validatorsNamed("new validator"));
  fixture.anchorChanges();
  fixture.main.rotateValidator("op0", "op0/second");

  await expect(verify(fixture, forged)).rejects.toMatchObject({
    code: "CHANNEL_SIGNERS_RETIRED",
    advice: expect.stringContaining("publish"),
  });
});

test("N-482 attack: a reader with a node refuses a channel's retired keys, although the main chain's are current", async () => {
  const fixture = new DisclosureFixture();
  const old = parseDisclosureProof(await fileOfNewUnit(fixture));
  const invented = parseDisclosureProof(await fileOfNewUnit(fixture));
  const forged = disclosureProofToJson({ ...invented, main: old.main });

  fixture.changeValidators(validatorsNamed("new validator"));
  fixture.anchorChanges();

  await expect(withCurrentStatus(fixture.mainSource(), await open(fixture, forged))).rejects.toMatchObject({
    code: "CHANNEL_SIGNERS_RETIRED",
    advice: expect.stringMatching(/publish.*new file/),
  });
});

test("N-482 a new file verifies after a change of the channel's validators, also with a node that is behind", async () => {
  const fixture = new DisclosureFixture();
  const behind = new DisclosureFixture();
  fixture.changeValidators(validatorsNamed("new validator"));
  fixture.anchorChanges();
  const verified = await open(fixture, await fileOfNewUnit(fixture));

  for (const source of [fixture.mainSource(), behind.mainSource()]) {
    const current = await withCurrentStatus(source, verified);
    expect(current.isSuperseded).toBe(false);
    expect(reportOf(current).reasons).toEqual(reportOf(verified).reasons);
  }
});

test("N-163 attack: the main chain's retired key cannot forge the state that anchors a channel", async () => {
  const fixture = new DisclosureFixture();
  const forger = new DisclosureFixture();
  const forged = await fileOfNewUnit(forger);

  fixture.main.rotateValidator("op0", "op0/second");
  await expect(verify(fixture, forged)).rejects.toThrow("another state root");
});

test("N-163 a disclosure file verifies while its channel's signers are still anchored", async () => {
  const fixture = new DisclosureFixture();
  const file = await fileOfNewUnit(fixture);
  const before = await verify(fixture, file);

  fixture.main.rotateValidator("op0", "op0/second");
  expect(await verify(fixture, file)).toEqual({ ...before, result: "vouched" });
});
