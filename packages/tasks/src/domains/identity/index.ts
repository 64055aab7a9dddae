export type { KeyRequestOf } from "../../fields/key-requests.ts";
export { approveApplication, rejectApplication } from "./applications.ts";
export { approveRequest, rejectRequest } from "./approvals.ts";
export {
  type AuditorAccess,
  acceptAuditorAccess,
  grantAuditorAccess,
  leaveAudit,
  revokeAuditorAccess,
} from "./auditors.ts";
export * from "./credentials.ts";
export { acceptDelegation, createDelegation, revokeDelegations } from "./delegations.ts";
export * from "./ledger-limits.ts";
export * from "./notifications.ts";
export { objectToKeyChange, recoverAccount, rotateKey, setRecoveryKey } from "./participant-keys.ts";
export * from "./participants.ts";
export { erasePersonalData } from "./personal-data.ts";
export {
  showApplications,
  showApproval,
  showApprovals,
  showAuditors,
  showDelegations,
  showLimits,
  showStaff,
} from "./reads.ts";
export { setRecoveryCode } from "./recovery-code.ts";
export { approveRegistration, type RegistrationInput, requestRegistration } from "./registration.ts";
export { appointServer } from "./server-appointment.ts";
export * from "./servers.ts";
export * from "./sessions.ts";
export {
  acceptStaffInvitation,
  appointStaff,
  changeStaff,
  inviteStaff,
  removeAllStaff,
  removeStaff,
} from "./staff.ts";
