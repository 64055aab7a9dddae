import { readUsage } from "@touchmark/client/light";
import { HOUR, toJson } from "@touchmark/core";
import { type Keyspace, unitDetails } from "@touchmark/state";
import { confirmRemoval } from "@touchmark/tasks/internal";
import { parseReadings, signedReadingSchema, signReading } from "@touchmark/tasks/internal/service";
import { expect, test, vi } from "vitest";
import { hours, installOp, MeterFixture } from "../../packages/state/test/modules/meters/meter-fixture.ts";
import { signerOf } from "../../packages/state/test/support/parties.ts";

test("a node cannot lower a part's hours by pairing its record with a unit entry from before the installation", async () => {
  const it = new MeterFixture();
  const [engine, fan] = [it.engine(), it.make(it.fans)];
  it.certify(fan, 90);
  it.run(engine, 60);
  const loose = it.view.get(unitDetails, fan);
  it.mustSend("Mia", installOp(fan, engine));
  it.run(engine, 10);
  const honest = <K, V>(space: Keyspace<K, V>, key: K) => Promise.resolve(it.view.get(space, key));
  expect(await readUsage(honest, fan, it.fans)).toMatchObject({
    meters: [{ total: 100 }],
    faults: ["expired"],
  });
  const mixed: typeof honest = (space, key) =>
    space.name === unitDetails.name ? Promise.resolve(loose as never) : honest(space, key);
  await expect(readUsage(mixed, fan, it.fans)).rejects.toMatchObject({ code: "UNPROVEN" });
});

test("N-303 the ledger accepts a reading that was signed offline and carried as a line of text", async () => {
  const it = new MeterFixture();
  const unit = it.engine();
  it.ledger.wait(5n * HOUR);
  const signed = await signReading(it.ledger.chain.chainId, signerOf("device"), {
    unit,
    at: it.ledger.now,
    values: hours(5),
  });
  const line = JSON.stringify(toJson(signedReadingSchema, signed));
  it.mustSend("Cy", ...parseReadings(`${line}\n\n`).map((reading) => ({ kind: "meter.submit", ...reading })));
  expect(it.total(unit)).toBe(5);
  expect(() => parseReadings(`${line}\n{}`)).toThrow("line 2");
});

test("a removal needs confirmation only if the assembly has no recent reading", async () => {
  const it = new MeterFixture();
  const engine = it.engine();
  const fan = it.fanIn(engine);
  it.run(engine, 10);
  const client = {
    get: <K, V>(space: Keyspace<K, V>, key: K) => Promise.resolve(it.view.get(space, key)),
    now: () => it.ledger.now,
    confirm: vi.fn(() => Promise.resolve()),
  };
  await confirmRemoval(client, engine, [fan]);
  it.ledger.wait(HOUR);
  await confirmRemoval(client, engine, [fan], { at: it.ledger.now });
  expect(client.confirm).not.toHaveBeenCalled();
  await confirmRemoval(client, engine, [fan]);
  expect(client.confirm).toHaveBeenCalledOnce();
});
