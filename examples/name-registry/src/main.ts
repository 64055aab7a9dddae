/** Runs the name registry on four validators. The optional argument is a file with another consensus protocol. */
import { resolve } from "node:path";
import { setTimeout } from "node:timers/promises";
import { Amount, HOUR, MILLISECOND, must, Nanos, type Signer, toDigest } from "@touchmark/core";
import { participants } from "@touchmark/engine";
import { LightClient, newKey, signerOf, trustGenesis } from "@touchmark/light";
import { LocalNetwork } from "@touchmark/node";
import { ledger, type Op } from "./ledger.ts";
import { CURRENCY, names } from "./names.ts";

const POLL_INTERVAL_MS = 200;

const print = (line: string) => process.stdout.write(`${line}\n`);
const newSigner = () => signerOf(newKey());
const [alice, bob, bank, auditor, fund] = [newSigner(), newSigner(), newSigner(), newSigner(), newSigner()];
const [protocol] = process.argv.slice(2);

print("Starting four validators.");
const network = await LocalNetwork.start<Op>(ledger, {
  name: "names",
  validators: 4,
  participants: [
    { signer: alice, name: "Alice", roles: [] },
    { signer: bob, name: "Bob", roles: [] },
    { signer: bank, name: "Bank", roles: ["issuer"] },
    { signer: auditor, name: "Auditor", roles: ["attestor"] },
    { signer: fund, name: "Fund", roles: [] },
  ],
  currencies: [{ code: CURRENCY, decimals: 0, issuer: bank, attestor: auditor }],
  fund,
  settings: protocol === undefined ? {} : { "consensus.protocol": resolve(protocol) },
});
const { json, idOf } = network.genesis;

// The light client trusts only the genesis. It checks a Merkle proof and the validators' signatures for each read.
const light = new LightClient(network.node(0), trustGenesis(json));

async function send(description: string, signer: Signer, op: Op): Promise<void> {
  const { refusal } = await network.send(signer, op);
  print(`${description}: ${refusal === undefined ? "final" : `refused with ${refusal.code}`}`);
}

async function showOwner(name: string): Promise<void> {
  const { value, height } = await light.read(names, name);
  const owner = value && must((await light.read(participants, value.owner)).value, "the owner").name;
  print(`  Proven at height ${height}: "${name}" belongs to ${owner ?? "nobody"}`);
}

try {
  // A bank can mint only as much money as an independent party has attested.
  const coins = { currency: CURRENCY, amount: Amount.of(10_000) };
  const inAnHour = Nanos.of(BigInt(Date.now()) * MILLISECOND + HOUR);
  const report = { until: inAnHour, digest: toDigest(new Uint8Array(32)) };
  await send("The auditor attests the reserves", auditor, { kind: "currency.attest", ...coins, ...report });
  await send("The bank mints coins for Alice", bank, { kind: "currency.mint", ...coins, to: idOf(alice) });

  await send('Alice rents "tea" for an hour', alice, { kind: "name.register", name: "tea", seconds: 3_600 });
  await showOwner("tea");
  await send('Bob tries to rent "tea"', bob, { kind: "name.register", name: "tea", seconds: 60 });
  await send('Alice gives "tea" to Bob', alice, { kind: "name.give", name: "tea", to: idOf(bob) });
  await showOwner("tea");

  await send('Alice rents "ice" for a second', alice, { kind: "name.register", name: "ice", seconds: 1 });
  print("Waiting for the expiry timer.");
  while ((await light.read(names, "ice")).value !== undefined) await setTimeout(POLL_INTERVAL_MS);
  await showOwner("ice");
} finally {
  await network.stop();
}
print("Stopped the validators and deleted their data.");
