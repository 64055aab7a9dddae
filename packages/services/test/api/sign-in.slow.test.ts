import {
  type ChallengeResponse,
  challengeResponse,
  getOverview,
  signInDigest,
  tokenRequest,
} from "@touchmark/api";
import { Api } from "@touchmark/client";
import { ProofBuilder } from "@touchmark/client/light";
import { addNanos, bytesToHex, DAY, Duration, fromJson, isRejection, must, toJson } from "@touchmark/core";
import { nativeHasher } from "@touchmark/core/native";
import { chainDigest, keys, type Op, possessionDigest } from "@touchmark/state";
import { afterEach, expect, test, vi } from "vitest";
import { digestOf, keyOf, START, signerOf, validatorName } from "../../../node/test/execution/test-chain.ts";
import {
  Authenticator,
  apiKeyDigest,
  CHALLENGE_LIFETIME_MS,
  SIGN_INS_PER_KEY_MAX,
  TOKEN_LIFETIME_MS,
} from "../../src/access/authenticator.ts";
import { call, payment, postJson, problem, startNode, type TestNode } from "./node.ts";

const HOST = "127.0.0.1";
const API_KEY = `tmk_${"ab".repeat(32)}`;
const OK = "200 application/json";

afterEach(() => vi.restoreAllMocks());

function startMembersNode(): Promise<TestNode> {
  return startNode({ access: "members" });
}

async function challengeOf({ url }: TestNode): Promise<ChallengeResponse> {
  const issued = fromJson(challengeResponse, (await call(url, "/v1/auth/challenge")).body);
  if (isRejection(issued)) throw new Error(`${issued}`);
  return issued;
}

function signed(issued: ChallengeResponse, name = "Ada", digest = signInDigest(nativeHasher, issued, HOST)) {
  return { challenge: issued.challenge, key: keyOf(name), signature: signerOf(name).sign(digest) };
}

function redeem({ url }: TestNode, request: ReturnType<typeof signed>): Promise<string> {
  return problem(postJson(url, "/v1/auth/token", toJson(tokenRequest, request)));
}

async function tokenOf({ url }: TestNode, name: string): Promise<string> {
  return bytesToHex((await new Api({ url }).signIn(signerOf(name))).token);
}

function readWith({ url }: TestNode, token: string): Promise<string> {
  return problem(call(url, "/v1/currencies/EUR", { headers: { authorization: `Bearer ${token}` } }));
}

async function execute({ loop, chain }: TestNode, by: string, ...ops: readonly Op[]): Promise<void> {
  const bytes = loop.builder.transaction(by, ops, loop.builder.nextTime);
  const height = await loop.commit([bytes]);
  expect(chain.outcome(height)?.events).toBeGreaterThan(0);
}

function advanceClock(ms: number): void {
  vi.spyOn(performance, "now").mockReturnValue(performance.now() + ms);
}

/** Opens the event feed. The promise resolves to everything that was sent, once the node ends the stream. */
async function subscribe({ url }: TestNode, token: string): Promise<{ readonly text: Promise<string> }> {
  const response = await fetch(`${url}/v1/events`, { headers: { authorization: `Bearer ${token}` } });
  expect(response.status).toBe(200);
  return { text: response.text() };
}

test("N-165 a challenge can be used once, on the node that issued it, until it expires", async () => {
  const [node, other] = await Promise.all([startMembersNode(), startMembersNode()]);
  const request = signed(await challengeOf(node));
  expect(await redeem(other, request)).toBe("400 CHALLENGE_INVALID");
  const results = await Promise.all([redeem(node, request), redeem(node, request)]);
  expect(results.toSorted()).toEqual([OK, "400 CHALLENGE_INVALID"]);
  const token = await tokenOf(node, "Ada");
  expect(await readWith(node, token)).toBe(OK);
  expect(await readWith(other, token)).toBe("401 TOKEN_INVALID");

  const late = signed(await challengeOf(node));
  advanceClock(CHALLENGE_LIFETIME_MS);
  expect(await redeem(node, late)).toBe("400 CHALLENGE_INVALID");
  // This sign-in makes the node forget the first challenge, which must not become usable again.
  await tokenOf(node, "Ben");
  expect(await redeem(node, request)).toBe("400 CHALLENGE_INVALID");
  expect(await readWith(node, token)).toBe(OK);
  advanceClock(TOKEN_LIFETIME_MS);
  expect(await readWith(node, token)).toBe("401 TOKEN_INVALID");
});

test("N-165 a server that relays another node's challenge, or alters it, obtains no token", async () => {
  const node = await startMembersNode();
  const relay = new Api({
    url: "https://rival.example",
    fetch: (to, init) => fetch(to.replace("https://rival.example", node.url), init),
  });
  await expect(relay.signIn(signerOf("Ada"))).rejects.toMatchObject({ code: "SIGN_IN_SIGNATURE" });

  const issued = await challengeOf(node);
  const forgeries = [
    signed({ ...issued, chainId: "other-0011223344556677" }),
    signed({ ...issued, node: keyOf(validatorName(1)) }),
    { ...signed(issued, "Ben"), key: keyOf("Ada") },
    signed(issued, "Ada", chainDigest(node.loop.builder.start.chain, "transaction", issued.challenge)),
  ];
  for (const it of forgeries) expect(await redeem(node, it)).toBe("403 SIGN_IN_SIGNATURE");
  expect(await redeem(node, signed(issued))).toBe(OK);
});

test("N-535 N-536 only the operator sees the validators' health and the view changes in the overview", async () => {
  const node = await startMembersNode();
  node.server.setApiKeys([apiKeyDigest(API_KEY)]);
  const releaseFor = async (credentials: ConstructorParameters<typeof Api>[0]["credentials"]) =>
    (await new Api({ url: node.url, credentials }).call(getOverview)).validators[0]?.health?.release;
  const callers = [undefined, { signer: signerOf("Ada") }, { apiKey: API_KEY }];
  expect(await Promise.all(callers.map(releaseFor))).toEqual([undefined, undefined, "7.0.0"]);
  const reasonFor = async (credentials: (typeof callers)[number]) =>
    (await new Api({ url: node.url, credentials }).call(getOverview)).viewChanges?.[0]?.reason;
  expect(await Promise.all(callers.map(reasonFor))).toEqual([undefined, undefined, "P-5 TIMER"]);
});

test("N-1012 the operator of a current validator sees who is voting, and other members see only membership", async () => {
  const node = await startMembersNode();
  node.server.setApiKeys([apiKeyDigest(API_KEY)]);
  const votingFor = async (credentials: ConstructorParameters<typeof Api>[0]["credentials"]) => {
    const { validators } = await new Api({ url: node.url, credentials }).call(getOverview);
    return validators.flatMap((it) => it.voting ?? []).toSorted((a, b) => a.localeCompare(b));
  };

  const all = ["NOT_VOTING", "UNKNOWN", "VOTING", "VOTING"];
  expect(await votingFor({ signer: signerOf("Ben") })).toEqual(all);
  expect(await votingFor({ apiKey: API_KEY })).toEqual(all);
  expect(await votingFor({ signer: signerOf("Iss") })).toEqual([]);
  expect(await votingFor(undefined)).toEqual([]);
});

test("N-166 an altered token, a challenge and other text are not accepted as tokens", async () => {
  const node = await startMembersNode();
  const token = await tokenOf(node, "Ada");
  const asBen = token.replace(bytesToHex(keyOf("Ada")), bytesToHex(keyOf("Ben")));
  const challenge = bytesToHex((await challengeOf(node)).challenge);
  for (const text of [asBen, challenge, token.slice(0, -2), `${token}00`, "00", "x y", ""])
    expect([text, await readWith(node, text)]).toEqual([text, "401 TOKEN_INVALID"]);
  expect(node.failures).toEqual([]);
});

test("N-166 neither anonymous callers nor another member can use up a member's sign-ins", async () => {
  const node = await startMembersNode();
  const authenticator = new Authenticator("members", node.chain.view);
  const identity = { chainId: node.loop.builder.start.chain.chainId, node: keyOf(validatorName(0)) };
  const signIn = (name: string, challenge = authenticator.challenge()) => {
    try {
      return authenticator.signIn(signed({ ...identity, challenge }, name), identity, HOST) && "ok";
    } catch (error) {
      return (error as { readonly code: string }).code;
    }
  };
  advanceClock(0);
  const early = authenticator.challenge();
  for (let count = 0; count < 5_000; count++) authenticator.challenge();
  expect(signIn("nobody", early)).toBe("SIGN_IN_DENIED");
  for (let count = 0; count < SIGN_INS_PER_KEY_MAX; count++) expect(signIn("Ben")).toBe("ok");
  expect(signIn("Ben")).toBe("RATE_LIMITED");
  expect(signIn("Ada", early)).toBe("ok");
  advanceClock(CHALLENGE_LIFETIME_MS);
  expect(signIn("Ben")).toBe("ok");
});

test("N-100 a member pays from one budget at every address, and free accounts and invalid tokens cannot use its group", async () => {
  const node = await startMembersNode();
  const payerOf = (text: string, address = "192.0.2.7") =>
    node.server.service.authenticator.payerOf(`Bearer ${text}`, address);
  const token = await tokenOf(node, "Ada");
  expect(payerOf(await tokenOf(node, "Ada"), "192.0.2.8")).toEqual({ ...payerOf(token), group: "member" });
  expect(payerOf("00")).toEqual({ group: "anonymous", id: "192.0.2.7" });
  const { view } = node.chain;
  const get = view.get.bind(view);
  vi.spyOn(view, "get").mockImplementation((space, key) =>
    space.name === "participants"
      ? Object.assign({}, get(space, key), { status: "ADMITTED" })
      : get(space, key),
  );
  expect(payerOf(token).group).toBe("customer");
});

test("N-167 a validator key cannot sign in", async () => {
  const node = await startMembersNode();
  await expect(tokenOf(node, validatorName(0))).rejects.toMatchObject({
    code: "SIGN_IN_DENIED",
    status: 403,
  });
});

test("N-168 key rotation ends a token and its event stream before any later event is sent", async () => {
  const node = await startMembersNode();
  const { builder } = node.loop;
  const token = await tokenOf(node, "Ada");
  const stream = await subscribe(node, token);
  const key = keyOf("Ada 2");
  const proof = signerOf("Ada 2").sign(
    possessionDigest(builder.start.chain, "participant", key, builder.idOf("Ada")),
  );
  const rotate = builder.transaction("Ada", [{ kind: "participant.rotate", key, proof }], builder.nextTime);
  await node.loop.commit([payment(node.loop), rotate]);
  expect(await stream.text).not.toContain("data:");
  expect(await readWith(node, token)).toBe("401 TOKEN_INVALID");
  expect(await readWith(node, await tokenOf(node, "Ada 2"))).toBe(OK);
});

test("N-168 suspension ends a token, and reinstatement does not revive it", async () => {
  const node = await startMembersNode();
  const { builder } = node.loop;
  const legalDigest = digestOf("Nia");
  const proof = new ProofBuilder(builder.start.chain.chainId).firstKey(
    signerOf("Nia"),
    { legalDigest, name: "Nia", country: "DE" },
    builder.idOf("Reg"),
  );
  await execute(node, "Reg", {
    kind: "participant.register",
    key: keyOf("Nia"),
    proof,
    legalDigest,
    name: "Nia",
    country: "DE",
  });
  const { participant, token } = await new Api({ url: node.url }).signIn(signerOf("Nia"));
  await execute(node, "Reg", { kind: "participant.suspend", participant });
  expect(await readWith(node, bytesToHex(token))).toBe("401 TOKEN_INVALID");
  expect(await readWith(node, await tokenOf(node, "Nia"))).toBe(OK);
  await execute(node, "Reg", { kind: "participant.reinstate", participant });
  expect(await readWith(node, bytesToHex(token))).toBe("401 TOKEN_INVALID");
  expect(await readWith(node, await tokenOf(node, "Nia"))).toBe(OK);
});

test("N-168 a session's token ends when the session expires or is revoked", async () => {
  const node = await startMembersNode();
  const { builder } = node.loop;
  const until = addNanos(START, Duration.of(DAY));
  const untilMs = Number(until / 1_000_000n);
  const proof = new ProofBuilder(builder.start.chain.chainId).sessionKey(
    signerOf("erp"),
    builder.idOf("Ada"),
  );
  const scope = { ops: [], objects: undefined, limits: [], until, read: true };
  await execute(node, "Ada", { kind: "session.grant", key: keyOf("erp"), proof, ...scope });
  const now = vi.spyOn(Date, "now").mockReturnValue(untilMs);
  const token = await tokenOf(node, "erp");
  now.mockReturnValue(untilMs + 1);
  expect(await readWith(node, token)).toBe("401 TOKEN_INVALID");
  now.mockReturnValue(untilMs);
  expect(await readWith(node, token)).toBe(OK);
  const record = must(node.chain.view.get(keys, keyOf("erp")), "the session key");
  if (record.kind === "session") await execute(node, "Ada", { kind: "session.revoke", session: record.id });
  expect(await readWith(node, token)).toBe("401 TOKEN_INVALID");
});

test("N-168 a device's token and event stream end when its key expires or its account is removed", async () => {
  const node = await startMembersNode();
  const { builder } = node.loop;
  const [key, period] = [keyOf("laptop"), Duration.of(DAY)];
  const keyUntil = addNanos(START, period);
  const proof = new ProofBuilder(builder.start.chain.chainId).deviceKey(
    signerOf("laptop"),
    builder.idOf("Ada"),
  );
  const terms = { limit: undefined, period, administers: undefined, until: addNanos(keyUntil, period) };
  await execute(node, "Ada", {
    kind: "delegation.appoint",
    roles: ["viewer"],
    ...terms,
    key,
    proof,
    keyUntil,
  });
  const untilMs = Number(keyUntil / 1_000_000n);
  const now = vi.spyOn(Date, "now").mockReturnValue(untilMs);
  const signedIn = await new Api({ url: node.url }).signIn(signerOf("laptop"));
  const token = bytesToHex(signedIn.token);
  const expiring = await subscribe(node, token);
  now.mockReturnValue(untilMs + 1);
  await node.loop.commit([payment(node.loop)]);
  expect(await expiring.text).not.toContain("data:");
  expect(await readWith(node, token)).toBe("401 TOKEN_INVALID");
  now.mockReturnValue(untilMs);
  const removed = await subscribe(node, token);
  await execute(node, "Ada", { kind: "delegation.dismiss", to: signedIn.participant });
  expect(await removed.text).not.toContain("data:");
  expect(await readWith(node, token)).toBe("401 TOKEN_INVALID");
});

test("N-169 revoking an API key ends its requests and its idle event stream", async () => {
  const node = await startNode({ access: "members", limits: { heartbeatMs: 10 } });
  expect(await readWith(node, API_KEY)).toBe("401 API_KEY_INVALID");
  node.server.setApiKeys([apiKeyDigest(API_KEY)]);
  expect(await readWith(node, API_KEY)).toBe(OK);
  expect(await readWith(node, `tmk_${apiKeyDigest(API_KEY)}`)).toBe("401 API_KEY_INVALID");
  const stream = await subscribe(node, API_KEY);
  node.server.setApiKeys([]);
  expect(await stream.text).not.toContain("data:");
  expect(await readWith(node, API_KEY)).toBe("401 API_KEY_INVALID");
});

test("N-168 a node in public mode ignores credentials", async () => {
  expect(await readWith(await startNode(), "expired")).toBe(OK);
});
