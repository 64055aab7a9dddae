export { ConfiguredPeers } from "../../src/membership/configured-peers.ts";
export { MissedChanges } from "../../src/membership/missed-changes.ts";
export { encodeLaneResponse, SigningCheck } from "../../src/membership/signing-check.ts";
export { Witnesses } from "../../src/membership/witnesses.ts";
export { SnapshotPolicy } from "../../src/sync/snapshot-policy.ts";
