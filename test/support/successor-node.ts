/** Makes the key of a devnet's only validator look retired, without changing the devnet. */
import { once } from "node:events";
import { createServer } from "node:http";
import { join } from "node:path";
import { blocksResponse, proofResponse, setChangesResponse } from "@touchmark/api";
import { LightApi } from "@touchmark/client";
import { signerOf } from "@touchmark/client/keys";
import { readKeyFile } from "@touchmark/client/native";
import { isValidatorKey } from "@touchmark/consensus";
import { hexToBytes, type Json, must, toJson } from "@touchmark/core";
import { nativeHasher } from "@touchmark/core/native";
import { onTestFinished } from "vitest";
import { certify, changeOf, validatorsOf } from "../../packages/light/test/signed-chain.ts";

/**
 * Starts a server for a chain on which the genesis validator has been replaced, and returns its URL. For a client
 * of that chain, the devnet's node is an attacker that signs with the retired key.
 */
export async function startSuccessorNode(home: string, url: string, chainId: string): Promise<string> {
  const keyFile = join(home, "node-0", "config", "validator_key.json");
  const signer = signerOf(await readKeyFile(keyFile, () => Promise.resolve("")));
  const retired = [signer.publicKey].filter(isValidatorKey).map((key) => ({ key, signer }));
  const [chain, next] = [{ chainId, hasher: nativeHasher }, validatorsOf(1)];
  const change = changeOf({ chain, epoch: 0, height: 1, by: retired, next });
  const respond = async (path: string): Promise<Json> => {
    if (path.startsWith("/v1/validators/changes"))
      return toJson(setChangesResponse, { items: path.endsWith("from=0") ? [change] : [] });
    if (path.startsWith("/v1/blocks"))
      return toJson(blocksResponse, await new LightApi({ url }).json(blocksResponse, { path }));
    const key = must(hexToBytes(path.replace("/v1/proofs/", "")), "a state key");
    const proof = await new LightApi({ url }).proof(key);
    const finality = certify({ ...proof.finality, chain, epoch: 1, by: next });
    return toJson(proofResponse, { ...proof, finality });
  };
  const server = createServer((request, response) => {
    response.setHeader("content-type", "application/json").setHeader("connection", "close");
    respond(request.url ?? "").then(
      (json) => response.end(JSON.stringify(json)),
      () => response.destroy(),
    );
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void server.close());
  const address = server.address();
  return `http://127.0.0.1:${typeof address === "object" ? address?.port : 0}`;
}
