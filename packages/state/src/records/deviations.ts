/** Output that differs from its bill. See docs/spec/manufacturing/modules/deviations.md. */
import { boolean, Nanos, Quantity, text, tuple } from "@touchmark/core";
import { acct, isAmong, keyspace, type Manifest } from "@touchmark/engine";
import { ownerOfVersion, versionId } from "./designs.ts";
import { originOfOutput, outputKey } from "./fabrication.ts";
import { CORRECTION_REASON_BYTES_MAX } from "./materials.ts";

export const deviationReason = text(1, CORRECTION_REASON_BYTES_MAX);

/** DV-1: the output's latest deviation. */
export const deviations = keyspace(
  "deviations",
  3600,
  outputKey,
  tuple({ by: acct, reason: deviationReason, at: Nanos.schema }),
  {
    who: "The maker and the part's owner",
    includes(member, { key }) {
      const it = originOfOutput(member.state, key);
      return it !== undefined && isAmong(member, [it.maker, ownerOfVersion(member.state, it.version)]);
    },
  },
  "blinded",
);

/** DV-3: the outputs of parts of which any lot or unit has passed a certification. */
export const certifiedOutputs = keyspace(
  "certifiedOutputs",
  3601,
  outputKey,
  boolean,
  {
    who: "The maker",
    includes: (member, { key }) => isAmong(member, [originOfOutput(member.state, key)?.maker]),
  },
  "blinded",
);

/** `quantity` is the output that may still deviate. */
export const deviationApprovalFields = {
  quantity: Quantity.schema,
  until: Nanos.schema,
  reason: deviationReason,
} as const;

/** DV-2: by part and contractor. */
export const deviationApprovals = keyspace(
  "deviationApprovals",
  3602,
  tuple({ version: versionId, maker: acct }),
  tuple(deviationApprovalFields),
  {
    who: "The part's owner and the contractor",
    includes: (member, { key }) => isAmong(member, [key.maker, ownerOfVersion(member.state, key.version)]),
  },
  "blinded",
);

export const deviationsManifest = {
  name: "deviations",
  keyspaces: [deviations, certifiedOutputs, deviationApprovals],
  commands: {},
  refusals: {
    DEVIATION_REFUSED: [
      3600,
      "This output must follow its bill",
      "See `reason` in the error details. A contractor can ask the part's owner to approve a deviation.",
    ],
  },
  staffAreas: { goods: { reads: ["deviations", "certifiedOutputs", "deviationApprovals"] } },
} as const satisfies Manifest;
