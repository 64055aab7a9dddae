/**
 * N-233: a request that someone else submits for the holder of a new key. It holds no secret. Its proof of
 * possession (I-2) covers the chain and every field that the ledger stores, so it is useless for anything else.
 */

import { InputError, inputErrorFrom } from "@touchmark/client";
import {
  binary,
  digestSchema,
  fromJson,
  idSchema,
  isRejection,
  type Json,
  optional,
  portableVerifier,
  SIGNATURE_BYTES,
  text,
  toJson,
  trailing,
  type ValueOf,
  variant,
} from "@touchmark/core";
import { firstKeyBinding, firstRecoveryKey, possessionDigest } from "@touchmark/state";
import type { TaskClient } from "../runtime/client.ts";
import { field } from "./field.ts";

const KEY_BYTES = 32;

export function keyRequestSchema() {
  const common = { chainId: text(1, 64), key: binary(KEY_BYTES), proof: binary(SIGNATURE_BYTES) };
  const applicant = {
    name: text(1, 64),
    country: text(2, 2),
    legalId: optional(text(1, 128)),
    legalDigest: digestSchema,
  };
  return variant({
    registration: [
      1,
      { ...applicant, registrar: idSchema("acct"), ...common, recovery: trailing(firstRecoveryKey) },
    ],
    recovery: [2, { participant: idSchema("acct"), ...common, codeProof: trailing(common.proof) }],
    validator: [3, { participant: idSchema("acct"), ...common }],
    device: [4, { participant: idSchema("acct"), ...common }],
    machine: [5, { participant: idSchema("acct"), ...common }],
  });
}

export type KeyRequest = ValueOf<ReturnType<typeof keyRequestSchema>>;
export type KeyRequestOf<Kind extends KeyRequest["kind"]> = Extract<KeyRequest, { readonly kind: Kind }>;

export function keyRequestToJson(request: KeyRequest): Json {
  return toJson(keyRequestSchema(), request);
}

export function parseKeyRequest<Kind extends KeyRequest["kind"]>(
  kind: Kind,
  json: unknown,
): KeyRequestOf<Kind> {
  const request = fromJson(keyRequestSchema(), json);
  const isExpected = (it: KeyRequest): it is KeyRequestOf<Kind> => it.kind === kind;
  if (!isRejection(request) && isExpected(request)) return request;
  throw new InputError(
    `this is not a ${kind} request (${isRejection(request) ? request : `it is a ${request.kind} request`})`,
    "Check that it is the right file.",
  );
}

/** The task must still call `verifyKeyRequest`. */
export function keyRequestFile<Kind extends KeyRequest["kind"]>(kind: Kind, label: string, hint: string) {
  const parse = (content: string, name: string) => {
    try {
      return parseKeyRequest(kind, JSON.parse(content));
    } catch (cause) {
      if (!(cause instanceof SyntaxError)) throw cause;
      throw inputErrorFrom(cause, `${name} is not valid JSON`, "Check that it is the right file.");
    }
  };
  return field.textFile(label, hint, parse);
}

/** The argument that takes a request file. */
export function keyRequestField<Kind extends KeyRequest["kind"]>(kind: Kind, label: string, hint: string) {
  return keyRequestFile(kind, label, hint).flag("request-file").positional();
}

/** Checks the chain and the signature, so that nobody confirms altered fields. */
export function verifyKeyRequest(client: TaskClient, request: KeyRequest): void {
  const { kind, chainId, key, proof } = request;
  if (chainId !== client.chainId) {
    throw new InputError(
      `the request is for chain ${chainId}, not ${client.chainId}`,
      "Ask for a new request for this network.",
      "WRONG_CHAIN",
    );
  }
  const binding =
    request.kind === "registration" ? firstKeyBinding(request, request.registrar) : request.participant;
  const message = possessionDigest(
    client.light.chain,
    kind === "registration" || kind === "recovery" ? "participant" : kind,
    key,
    binding,
  );
  if (!portableVerifier.verify({ algorithm: "ed25519", publicKey: key, message, signature: proof })) {
    throw new InputError(
      "the request was changed after it was signed",
      "Do not approve it. Ask for a new request.",
      "POSSESSION_UNPROVEN",
    );
  }
}
