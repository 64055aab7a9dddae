/** Values that refer to the other chain. Their ids have no page on this chain, and their proofs are long. */
import type { Json, Shape } from "@touchmark/core";
import { chainCertificate, disclosureSubject, stateProof } from "@touchmark/state";
import type { ComponentChildren } from "preact";
import { countOf } from "../ui/text.ts";

/**
 * Summarises a Merkle proof, another chain's certificate or a disclosure's subject. Undefined for other shapes.
 */
export function crossChainValue(shape: Shape, json: Readonly<Record<string, Json>>): ComponentChildren {
  const { kind, id, height, signers } = json;
  if (shape === stateProof.shape) return "Merkle proof";
  if (shape === chainCertificate.shape && Array.isArray(signers)) {
    return `Block ${height} of the other chain, signed by ${countOf(signers.length, "validator")}`;
  }
  if (shape !== disclosureSubject.shape) return undefined;
  return (
    <>
      The channel's {`${kind}`} <code>{`${id}`}</code>
    </>
  );
}
