export * from "./approvals.ts";
export * from "./credentials.ts";
export * from "./daily-session.ts";
export * from "./delegations.ts";
export * from "./key-requests.ts";
export * from "./ledger-storage.ts";
export * from "./notifications.ts";
export * from "./participant-keys.ts";
export * from "./participants.ts";
export * from "./profiles.ts";
export * from "./registration.ts";
export { describeScope, operationNamed, type ScopeInput } from "./scopes.ts";
export * from "./servers.ts";
export * from "./sessions.ts";


export * from "./staff.ts";


export * from "./applications.ts";
export * from "./personal-data.ts";
export * from "./registrar-api.ts";
export * from "./sign-up.ts";

