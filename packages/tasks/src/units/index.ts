export {
  assignLotGtin,
  assignUnitGtins,
  authorizeGtin,
  confirmCompanyPrefix,
  deauthorizeGtin,
  revokeCompanyPrefix,
  unassignLotGtin,
  unassignUnitGtin,
} from "./gtins.ts";
export * from "./scratch-codes.ts";
export * from "./seal-tags.ts";
export * from "./seals.ts";
export * from "./units.ts";
