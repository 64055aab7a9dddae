import { join } from "node:path";
import { createContext, runInContext } from "node:vm";
import { rolldown } from "rolldown";
import { expect, test } from "vitest";
import { bundleClient } from "../../scripts/bundle-client.ts";

/** Globals that browsers provide. Node APIs are left out. */
const BROWSER = {
  ...{ AbortController, AbortSignal, crypto, fetch, Headers, Response, setTimeout, clearTimeout },
  ...{ TextDecoder, TextEncoder, URL, queueMicrotask, performance, console },
};

test("N-87 the client bundle runs without Node APIs and can sign", async () => {
  const { code, bytes, gzipBytes } = await bundleClient("iife");
  console.log(
    `browser bundle: ${Math.round(bytes / 1_024)} KiB, ${Math.round(gzipBytes / 1_024)} KiB gzipped`,
  );
  const context = createContext({ ...BROWSER });
  const script = `${code}
    const signer = touchmark.signerOf(touchmark.keyFromSeed(new Uint8Array(32).fill(1)));
    const currencies = [{ code: "EUR", decimals: 2 }];
    const draft = touchmark.GenesisDraft.create({ name: "mint", time: touchmark.core.Nanos.of(5n), currencies, parameters: [], domains: [] });
    const entry = { key: signer.publicKey, legalDigest: touchmark.core.toDigest(new Uint8Array(32)), name: "A", country: "DE", roles: [] };
    draft.putParticipant(entry);
    draft.sign(signer);
    draft.signatures.map((it) => it.state).join()`;
  expect(runInContext(script, context)).toBe("signed,signed");
});

test("G-5 a bundle that imports only the keyspace of proposals decodes a manufacturing action", async () => {
  const build = await rolldown({
    input: join(import.meta.dirname, "recall-proposal.ts"),
    platform: "browser",
  });
  const { output } = await build.generate({ format: "iife", name: "bundle" });
  await build.close();
  const script = `${output[0].code}; bundle.decodedKind`;
  expect(runInContext(script, createContext({ ...BROWSER }))).toBe("recall.withdraw");
});
