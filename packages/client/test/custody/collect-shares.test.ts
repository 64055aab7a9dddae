import type { SharesResponse } from "@touchmark/api";
import { type Id, must, toId, ZERO_DIGEST } from "@touchmark/core";
import { newEncryptionKeyPair } from "@touchmark/light";
import { expect, test } from "vitest";
import { ApiError, ClientError } from "../../src/errors.ts";
import { collectShares } from "../../src/files/custody/collect-shares.ts";
import { decryptShare, respondWith, splitKey } from "../../src/files/custody/shares.ts";
import type { RetryTimer } from "../../src/http/backoff.ts";

type Behaviour = "honest" | "wrong" | "offline" | "silent" | "behind";

const binding = { chainId: "chain", registrant: toId("acct", new Uint8Array(20)), digest: ZERO_DIGEST };

/** Collects 2 of the shares of custodians that behave as given, through nodes that work or fail with an error. */
async function collect(
  behaviours: readonly Behaviour[],
  nodes: readonly (Error | undefined)[] = [undefined],
) {
  const custodians = behaviours.map(newEncryptionKeyPair);
  const keys = custodians.map((it) => it.publicKey);
  const split = await splitKey(newEncryptionKeyPair(), binding, { keys, threshold: 2 });
  const shares = split.map((it, at) => ({ ...it, custodian: toId("acct", new Uint8Array(20).fill(at)) }));
  const recipient = newEncryptionKeyPair();
  const attempts = behaviours.map(() => 0);
  async function respond([at = 0]: Id<"acct">, signal: AbortSignal | undefined): Promise<SharesResponse> {
    const [key, share, behaviour] = [must(custodians[at], "key"), must(shares[at], "share"), behaviours[at]];
    const attempt = must(attempts[at], "count");
    attempts[at] = attempt + 1;
    if (behaviour === "silent") await new Promise((resolve) => signal?.addEventListener("abort", resolve));
    if (behaviour === "silent" || behaviour === "offline" || (behaviour === "behind" && attempt < 3))
      return { items: [] };
    const plain = behaviour === "wrong" ? new Uint8Array(33) : await decryptShare(key, binding, share);
    const response = await respondWith(key, { binding, share, recipient: recipient.publicKey }, plain);
    return { items: [must(response, "response")] };
  }
  const apis = nodes.map((error) => ({
    shares: (_: unknown, custodian: Id<"acct">, options?: { readonly signal?: AbortSignal | undefined }) =>
      error === undefined ? respond(custodian, options?.signal) : Promise.reject(error),
  }));
  const timer: RetryTimer = { sleep: () => Promise.resolve(), random: () => 0 };
  const outcomes = await collectShares(apis, {
    ...{ binding, recipient, timer, custody: { threshold: 2, shares } },
    request: toId("freq", new Uint8Array(20)),
    signal: new AbortController().signal,
  });
  return outcomes.map((it) => it.outcome.kind);
}

test("N-196 a wrong share is attributed to its custodian, and a silent custodian is not awaited", async () => {
  expect(await collect(["wrong", "honest", "silent", "honest"])).toEqual([
    "wrong",
    "valid",
    "missing",
    "valid",
  ]);
});

test("N-196 a custodian that is behind is asked again", async () => {
  expect(await collect(["behind", "honest"])).toEqual(["valid", "valid"]);
});

test("N-196 collection ends with too few shares if custodians stay offline", async () => {
  expect(await collect(["offline", "honest", "offline"])).toEqual(["missing", "valid", "missing"]);
});

test("N-196 an unreachable relay is replaced by the next node, but a demand to sign in is reported", async () => {
  const unreachable = new ClientError("NODE_UNREACHABLE", "node");
  expect(await collect(["honest", "honest"], [unreachable, undefined])).toEqual(["valid", "valid"]);
  const signIn = new ApiError({ code: "SIGN_IN_REQUIRED", status: 401, title: "Sign in", detail: undefined });
  await expect(collect(["honest", "honest"], [signIn])).rejects.toBe(signIn);
});
