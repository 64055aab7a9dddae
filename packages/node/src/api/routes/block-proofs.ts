import { eventsProofResponse, PAGE_MAX, receiptProofResponse, txidsProofResponse } from "@touchmark/client";
import { Nanos } from "@touchmark/core";
import { ledgerHead, SINGLETON_KEY, storeKey } from "@touchmark/state";
import { isBlocksPruned } from "../../runtime/errors.ts";
import { BlockProver } from "../block-prover.ts";
import { certifiedProof } from "../certified-proof.ts";
import { integerParameter, textParameter, txidParameter } from "../parameters.ts";
import { Problem } from "../problems.ts";
import { json, type Route, reply, route } from "../router.ts";
import type { Service } from "../service.ts";

const HEAD_KEY = storeKey(ledgerHead, SINGLETON_KEY);
const PROBLEMS = ["BLOCK_PRUNED", "PROOF_PENDING", "NODE_UNRESPONSIVE"] as const;

const from = integerParameter("The first height to return.", {
  min: 1,
  max: Number.MAX_SAFE_INTEGER,
  defaultValue: 1,
});

async function prove<T>(service: Service, use: (prover: BlockProver) => T): Promise<T> {
  const prover = new BlockProver(service, await certifiedProof(service, HEAD_KEY));
  try {
    return use(prover);
  } catch (error) {
    throw isBlocksPruned(error) ? new Problem("BLOCK_PRUNED") : error;
  }
}

export const BLOCK_PROOF_ROUTES: readonly Route[] = [
  route({
    method: "GET",
    path: "/v1/proofs/receipts/{txid}",
    visibility: "public",
    description:
      "Proves the outcome of a transaction in a final block. Events and refusal details appear only as salted digests.",
    parameters: { txid: txidParameter },
    responses: { 200: json("The proof.", receiptProofResponse) },
    problems: ["TRANSACTION_NOT_FOUND", ...PROBLEMS],
    handle: async (service, { path }) =>
      reply(receiptProofResponse, await prove(service, (it) => it.receipt(path.txid))),
  }),
  route({
    method: "GET",
    path: "/v1/proofs/txids",
    visibility: "public",
    description:
      "Proves the txids of consecutive final blocks, and so that a transaction is in none of them. To continue, request the height after the last block.",
    query: {
      from,
      since: textParameter(
        "A time in Unix nanoseconds. Replaces `from` with the last height before it.",
        /^\d{1,19}$/,
      ),
      limit: integerParameter("Maximum number of blocks to return, from 1 to 1000.", {
        min: 1,
        max: PAGE_MAX,
        defaultValue: PAGE_MAX,
      }),
    },
    responses: { 200: json("A page of blocks.", txidsProofResponse) },
    problems: PROBLEMS,
    async handle(service, { query }) {
      const since = query.since === undefined ? undefined : Nanos.of(BigInt(query.since));
      const page = await prove(service, (it) =>
        it.txids(since === undefined ? query.from : it.heightBefore(since), query.limit),
      );
      return reply(txidsProofResponse, page);
    },
  }),
  route({
    method: "GET",
    path: "/v1/proofs/events",
    visibility: "filtered",
    description:
      "Proves the receipts and events of consecutive final blocks. An event that the caller may not see appears as a salted digest. A page can end in the middle of a block.",
    query: {
      from,
      receipt: integerParameter("The index of the first receipt to return from that height.", {
        min: 0,
        max: Number.MAX_SAFE_INTEGER,
        defaultValue: 0,
      }),
    },
    responses: { 200: json("A page of blocks.", eventsProofResponse) },
    problems: PROBLEMS,
    handle: async (service, { query, viewer }) =>
      reply(eventsProofResponse, await prove(service, (it) => it.events(query.from, query.receipt, viewer))),
  }),
];
