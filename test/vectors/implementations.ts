import { portableVerifier } from "@touchmark/core";
import { nativeVerifier, nodeEd25519Verifier } from "@touchmark/core/native";
import { readDer } from "./der.ts";
import { createOracle } from "./oracle.ts";
import { type Implementation, implementation } from "./suite.ts";

/** Every signature verifier in the project. */
export const IMPLEMENTATIONS: readonly Implementation[] = [
  implementation("native (libsodium, OpenSSL)", nativeVerifier),
  implementation("native (OpenSSL alone)", nodeEd25519Verifier),
  implementation("portable (noble)", portableVerifier),
];

/**
 * The reference implementation on bigints. It is too slow for thousands of cases, so it runs only on edge
 * cases.
 */
export const ORACLE: Implementation = implementation("oracle", createOracle(), readDer);
