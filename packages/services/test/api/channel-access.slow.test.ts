import { Api, Submitter } from "@touchmark/client";
import { ProofBuilder } from "@touchmark/client/light";
import { addNanos, DAY, Duration, type Id, MILLISECOND, must, Nanos } from "@touchmark/core";
import { keys, PARAMETERS, possessionDigest, proposals } from "@touchmark/state";
import { afterEach, expect, test, vi } from "vitest";
import { digestOf, keyOf, START, signerOf } from "../../../node/test/execution/test-chain.ts";
import { loadRoutes } from "../../src/api/routes/table.ts";
import { channelGenesis, execute, startChannelNode, tokenOf } from "./channel-node.ts";
import { advanceTime, call, payment, problem, type TestNode, txidOf } from "./node.ts";

const ROUTES = await loadRoutes();
const OK = "200 application/json";
const SIGN_IN_PATHS = ["/v1/auth/challenge", "/v1/auth/token"];

afterEach(() => vi.restoreAllMocks());

function readWith({ url }: TestNode, token: string, path = "/v1/status"): Promise<string> {
  return problem(call(url, path, { headers: { authorization: `Bearer ${token}` } }));
}

function registration({ loop: { builder } }: TestNode, name: string, registrar: Id<"acct"> | undefined) {
  const profile = { legalDigest: digestOf(name), name, country: "DE" };
  const proof = new ProofBuilder(builder.start.chain.chainId).firstKey(signerOf(name), profile, registrar);
  return { kind: "participant.register", key: keyOf(name), proof, ...profile } as const;
}

/** Grants a session without the read scope, whose key has this name. */
async function grantSession(node: TestNode, grantor: string, name: string): Promise<void> {
  const { builder } = node.loop;
  vi.spyOn(Date, "now").mockReturnValue(Number(START / MILLISECOND));
  const proof = new ProofBuilder(builder.start.chain.chainId).sessionKey(
    signerOf(name),
    builder.idOf(grantor),
  );
  const scope = { ops: [], objects: undefined, limits: [], until: addNanos(START, Duration.of(DAY)) };
  await execute(node, grantor, { kind: "session.grant", key: keyOf(name), proof, ...scope, read: false });
}

test("N-490 every route but sign-in gives an anonymous caller the same response as an unknown path", async () => {
  const node = await startChannelNode();
  const responseTo = async (method: string, path: string) => {
    const body = method === "POST" ? { body: new Uint8Array(payment(node.loop)) } : {};
    const { status, headers, body: json } = await call(node.url, path, { method, ...body });
    return { status, headers: [...headers.keys()], code: json["code"], detail: json["detail"] };
  };
  const expected = await responseTo("GET", "/v1/tools");
  expect(expected).toMatchObject({ status: 401, code: "SIGN_IN_REQUIRED" });
  const paths = new Set(ROUTES.map((it) => it.path).filter((it) => !SIGN_IN_PATHS.includes(it)));
  for (const path of paths) {
    for (const method of ["GET", "POST"])
      expect([method, path, await responseTo(method, path)]).toEqual([method, path, expected]);
  }
  expect(node.loop.submissions).toBe(0);
  const token = await tokenOf(node, "Ada");
  expect(await readWith(node, token, "/v1/openapi.json")).toBe(OK);
  expect(await readWith(node, token, "/v1/tools")).toBe("404 ROUTE_NOT_FOUND");
  expect(await readWith(node, "00", "/v1/tools")).toBe(await readWith(node, "00"));
});

test("N-490 a channel's API stays closed even if it is started in public mode", async () => {
  const { url } = await startChannelNode({ access: "public" });
  expect(await problem(call(url, "/v1/participants"))).toBe("401 SIGN_IN_REQUIRED");
});

test("N-491 an unknown key cannot sign in, and a self-registered key only after verification", async () => {
  const selfRegistration = {
    number: PARAMETERS.selfRegistration.number,
    value: { kind: "number", value: 1 },
  } as const;
  const node = await startChannelNode({ genesis: channelGenesis({ parameters: [selfRegistration] }) });
  await expect(tokenOf(node, "Nia")).rejects.toMatchObject({ code: "SIGN_IN_DENIED" });
  await execute(node, "Nia", registration(node, "Nia", undefined));
  await expect(tokenOf(node, "Nia")).rejects.toThrow("No registrar of the channel has verified");
  const holder = must(node.chain.view.get(keys, keyOf("Nia")), "Nia's key");
  if (holder.kind === "participant")
    await execute(node, "Reg", { kind: "participant.verify", participant: holder.id });
  expect(await readWith(node, await tokenOf(node, "Nia"))).toBe(OK);
});

test("N-491 a key without read access gets public data only", async () => {
  const node = await startChannelNode();
  await grantSession(node, "Ada", "erp");
  const token = await tokenOf(node, "erp");
  expect(await readWith(node, token, "/v1/participants")).toBe(OK);
  expect(await readWith(node, token, "/v1/orders")).toBe("403 ACCESS_DENIED");
  const api = new Api({ url: node.url, credentials: { signer: signerOf("erp") } });
  await expect(api.balances(node.loop.builder.idOf("Ada"))).rejects.toMatchObject({ code: "ACCESS_DENIED" });
});

test("N-491 a suspended participant reads its own records, but not those for members", async () => {
  const node = await startChannelNode();
  await execute(node, "Reg", registration(node, "Nia", node.loop.builder.idOf("Reg")));
  const { participant } = await new Api({ url: node.url }).signIn(signerOf("Nia"));
  await execute(node, "Reg", { kind: "participant.suspend", participant });
  const token = await tokenOf(node, "Nia");
  expect(await readWith(node, token, "/v1/orders")).toBe(OK);
  expect(await readWith(node, token, "/v1/machines")).toBe("403 ACCESS_DENIED");
});

test("N-491 a key rotation ends the old key's event stream, although that key can still sign in", async () => {
  const node = await startChannelNode();
  const { builder } = node.loop;
  vi.spyOn(Date, "now").mockReturnValue(Number(START / MILLISECOND));
  const token = await tokenOf(node, "Ada");
  const stream = await fetch(`${node.url}/v1/events`, { headers: { authorization: `Bearer ${token}` } });
  const key = keyOf("Ada 2");
  const digest = possessionDigest(builder.start.chain, "participant", key, builder.idOf("Ada"));
  await execute(node, "Ada", { kind: "participant.rotate", key, proof: signerOf("Ada 2").sign(digest) });
  expect(await stream.text()).not.toContain("data:");
  expect(await readWith(node, token)).toBe("401 TOKEN_INVALID");
  expect(await readWith(node, await tokenOf(node, "Ada"), "/v1/orders")).toBe("403 ACCESS_DENIED");
});

test("N-491 a removed member loses access with all its keys, and so do the participants that it registered", async () => {
  const node = await startChannelNode();
  const { builder } = node.loop;
  const participant = builder.idOf("Reg");
  await grantSession(node, "Reg", "erp");
  await execute(node, "Reg", registration(node, "Nia", participant));
  const names = ["Reg", "erp", "Nia", "validator of Reg"];
  const tokens = await Promise.all(names.map((it) => tokenOf(node, it)));
  const closesAt = addNanos(builder.nextTime, Duration.of(DAY));
  const action = { kind: "member.remove", participant } as const;
  const events = await execute(node, "Ada", { kind: "proposal.open", action, closesAt });
  const proposal = events.find((it) => it.kind === "proposal.opened")?.["proposal"] as Id<"prop">;
  for (const name of ["Ben", "Cy"])
    await execute(node, name, { kind: "proposal.vote", proposal, approves: true });
  await advanceTime(node.loop, 30 * 86_400);
  expect(node.chain.view.get(proposals, proposal)?.status).toBe("EXECUTED");
  for (const token of tokens) expect(await readWith(node, token)).toBe("401 TOKEN_INVALID");
  for (const name of names)
    await expect(tokenOf(node, name)).rejects.toMatchObject({ code: "SIGN_IN_DENIED" });
  expect(await readWith(node, await tokenOf(node, "Ada"))).toBe(OK);
});

test("N-492 a client signs in to submit and to fetch the proof, and an outsider's submitter stops at once", async () => {
  const node = await startChannelNode();
  await grantSession(node, "Ada", "erp");
  const bytes = payment(node.loop);
  const { chainId } = node.loop.builder.start.chain;
  const transaction = { txid: txidOf(bytes), bytes, chainId, at: START, validUntil: Nanos.max };
  const statuses: number[] = [];
  const apiOf = (name: string | undefined) =>
    new Api({
      url: node.url,
      credentials: name === undefined ? undefined : { signer: signerOf(name) },
      fetch: async (url, init) => {
        const response = await fetch(url, init);
        statuses.push(response.status);
        return response;
      },
    });
  for (const [name, code] of [
    [undefined, "SIGN_IN_REQUIRED"],
    ["outsider", "SIGN_IN_DENIED"],
  ]) {
    const submitted = new Submitter({ apis: [apiOf(name)] }).submit(transaction);
    await expect(submitted).rejects.toMatchObject({ cause: { code } });
  }
  expect(node.loop.submissions).toBe(0);

  const api = apiOf("erp");
  expect(await api.submit(transaction, { wait: "received" })).toMatchObject({ status: "received" });
  await node.loop.commit();
  statuses.length = 0;
  await api.receiptProof(transaction.txid);
  expect(statuses).toEqual([200]);
});

test("N-493 a page of any origin can sign in and read, unless the operator lists origins", async () => {
  const origin = "https://main.example";
  const open = await startChannelNode();
  const request = { origin, "access-control-request-method": "GET" };
  const preflight = await fetch(`${open.url}/v1/status`, { method: "OPTIONS", headers: request });
  expect([preflight.status, preflight.headers.get("access-control-allow-origin")]).toEqual([204, "*"]);
  const path = "/v1/validators/changes";
  expect(await problem(call(open.url, path, { headers: { origin } }))).toBe("401 SIGN_IN_REQUIRED");

  const listed = await startChannelNode({ origins: ["https://erp.example"] });
  const authorization = `Bearer ${await tokenOf(listed, "Ada")}`;
  const { headers } = await call(listed.url, path, { headers: { origin, authorization } });
  expect(headers.get("access-control-allow-origin")).toBeNull();
});
