/** The state of a rotation of the ledger secret (L-59). */

import { bytesToHex, type Digest, equalBytes } from "@touchmark/core";
import { nativeHasher } from "@touchmark/core/native";
import { readGenesis } from "@touchmark/node/config/home";
import { readSecretFile } from "@touchmark/node/config/secret-file";
import { nodeLedger } from "@touchmark/services/ledger/node-ledger";
import { laterSecretDigest } from "@touchmark/state";
import { critical, type Finding, fix, ok, orOk, warning } from "./finding.ts";
import { withNode } from "./subject.ts";
import { labelOf } from "./validators.ts";

const INSTALL =
  "Get config/ledger.secret from another operator in an encrypted message, add it with `touchmark node secret install`, and restart the node.";

export const checkSecret = withNode(({ overview }, { paths }) => {
  const { secret } = overview.ledger;
  const validators = overview.validators.filter((it) => it.status !== "SUSPENDED");
  const [next] = validators.flatMap((it) => (it.nextSecret ? [it.nextSecret] : []));
  if (secret === undefined && next === undefined) return [ok("The ledger secret has not been rotated.")];
  const genesis = readGenesis(nodeLedger, paths.genesis);
  const chain = { chainId: genesis.chainId, hasher: nativeHasher };
  const held = readSecretFile(paths.secret, genesis).laterSecrets.map((it) => laterSecretDigest(chain, it));
  const lacks = (digest: Digest) => !held.some((it) => equalBytes(it, digest));
  const findings: Finding[] = [];
  if (secret !== undefined && lacks(secret.digest)) {
    findings.push(critical("SECRET_OUTDATED", `${paths.secret} lacks the secret in force.`, fix(INSTALL)));
  }
  if (next !== undefined) {
    const late = validators.filter((it) => !it.nextSecret || !equalBytes(it.nextSecret, next)).map(labelOf);
    const message = `The rotation to the ledger secret ${bytesToHex(next)} waits for ${late.join(", ")}.`;
    const advice = lacks(next)
      ? `This node lacks that secret. ${INSTALL}`
      : "Ask their operators to run `touchmark node secret install` and to restart their nodes. Each node then logs its progress, which can take hours with a large state.";
    findings.push(warning("SECRET_ROTATION_PENDING", message, fix(advice)));
  }
  const inForce =
    secret && `The ledger secret ${bytesToHex(secret.digest)} is in force from height ${secret.from}.`;
  return orOk(findings, inForce ?? "");
});
